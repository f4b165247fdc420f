import { basename } from "node:path";
import { commitWord } from "../../../lib/contracts/release-format";
import { COMMAND } from "../../../client/terminal/print";
import { textTable } from "../../../client/terminal/text";
import { isProvisionerType } from "../../../client/terraform/plan";
import { plural } from "../../../lib/contracts/plural";
import { nameList } from "./name-list";
import type { Cost, Item, OtherResource, PlannedCommit, ResourceAction, Summary } from "./summary";

/** Number of lines for one action in a section. */
const MOST_LINES = 20;

/** Actions in the order of their lines: the harmful ones first. */
const ORDER = "delete may-lose remove clean stop replace resize restart may-restart forget".split(" ");

/** The words for actions whose names in JSON would mislead, by section and action. */
const WORDS: Readonly<Record<string, string>> = {
  "Machines clean": "uninstall",
  "Services create": "install",
  "Services stop": "remove",
  "Exposure add": "open",
  "Exposure remove": "close",
  "Data delete": "DELETE",
};

const PAST: Readonly<Record<ResourceAction, string>> = {
  create: "created",
  update: "updated",
  replace: "replaced",
  destroy: "destroyed",
  forget: "forgotten",
  import: "imported",
  move: "moved",
};

/** Formats a summary for people. */
export function summaryLines(stack: string, summary: Summary): string[] {
  const { machines, services, jobs, routes, access, images, data, cost, others, outputsChange, warnings } =
    summary;
  const sections = Object.entries({
    Machines: machines,
    Services: services,
    Jobs: jobs,
    Routes: routes,
    Exposure: summary.exposure,
    Access: access,
    Images: images,
    Files: summary.uploads,
    Data: data,
  });
  const clusters = new Set(sections.flatMap(([, items]) => items.flatMap(({ cluster }) => cluster ?? [])));
  const rows = sections.flatMap(([title, items]) =>
    itemRows(title, items, clusters.size > 1).map((row, index) => [index === 0 ? title : "", ...row]),
  );
  const lines = [
    ...textTable(["Machines", "", "", ""], rows).slice(1),
    ...titled("Open", summary.openings ?? []),
    ...titled("Other", otherLines(others, outputsChange)),
    ...titled("Cost", cost === null ? [] : costLines(cost)),
  ];
  const remarks = [
    ...titled("Conflict", summary.conflicts),
    ...titled("Pending", pendingLines(stack, summary.pending)),
    ...titled("Note", summary.notes),
    ...titled("WARNING", warnings),
  ];
  const all = [
    lines.length === 0 ? `${stack}: no changes` : `${stack}:`,
    ...[...titled("Commit", commitLines(summary.commits)), ...lines, ...remarks].map((line) => `  ${line}`),
  ];
  return all.map((line) => line.replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, "?"));
}

function commitLines(commits: readonly PlannedCommit[] = []): string[] {
  return commits.map(({ live, folder, ...commit }) => {
    const place = commits.length > 1 ? ` in ${basename(folder)}` : "";
    const dirt = commit.isDirty ? " with uncommitted changes or untracked files" : "";
    const before = live.length === 0 ? "" : `; live now: ${live.map(commitWord).join(", ")}`;
    return `${commitWord(commit)}${place} (${commit.subject})${dirt}${before}`;
  });
}

function pendingLines(stack: string, pending: readonly string[] = []): string[] {
  if (pending.length === 0) return [];
  return [`the changes of ${nameList(pending)} are left out; to see them: npx ${COMMAND} diff ${stack}`];
}

function titled(title: string, lines: readonly string[]): string[] {
  return lines.map((line, index) => `${(index === 0 ? title : "").padEnd("Machines".length)}  ${line}`);
}

function itemRows(section: string, items: readonly Item[], withCluster: boolean): string[][] {
  const rank = (action: string) =>
    action === "check" ? ORDER.length + 1 : ORDER.includes(action) ? ORDER.indexOf(action) : ORDER.length;
  const actions = [...new Set(items.map(({ action }) => action))].sort(
    (one, other) => rank(one) - rank(other),
  );
  return actions.flatMap((action) => {
    const same = items.filter((item) => item.action === action);
    const word = WORDS[`${section} ${action}`] ?? action.replace("-", " ");
    const shown = same
      .slice(0, MOST_LINES)
      .map(({ name, ownName = name, cluster, detail }) => [
        word,
        withCluster && cluster ? `${cluster}/${ownName}` : ownName,
        detail,
      ]);
    const rest = same.length - shown.length;
    return rest === 0 ? shown : [...shown, [word, `${rest} more`, ""]];
  });
}

/** Counts the resources, and names those that go. Most deploys replace a cluster's provisioners, which would bury the rest. */
function otherLines(others: readonly OtherResource[], outputsChange: boolean): string[] {
  const counts = Object.entries(PAST).flatMap(([action, past]) => {
    const { length } = others.filter((one) => one.action === action);
    return length === 0 ? [] : `${length} ${past}`;
  });
  const named = others.filter(({ type, cluster }) => cluster === undefined || !isProvisionerType(type));
  const internal = others.length - named.length;
  const remark =
    internal === others.length
      ? "only internal resources"
      : plural(internal, "is an internal resource", "are internal resources");
  const resources = counts.join(", ") + (internal > 0 ? ` (${remark})` : "");
  const total = [resources, outputsChange ? "outputs change" : ""].filter(Boolean).join("; ");
  if (total === "") return [];
  const kinds = ["destroy", "replace", "forget"].flatMap((action) => {
    const same = named.filter((one) => one.action === action);
    const types = [...new Set(same.map(({ type }) => type))].sort(provisionersLast);
    return types.map((type) => {
      const names = same
        .filter((one) => one.type === type)
        .map(({ name }) => name.replace(/\/Resource$/, ""));
      return { action, type, names };
    });
  });
  const all = kinds.flatMap(({ action, type, names }) => names.map((name) => [action, type, name]));
  const table = (rows: string[][]) => textTable(["", "", ""], rows).slice(1);
  if (all.length <= MOST_LINES) return [total, ...table(all)];
  // Every type keeps a line, so that a long list cannot hide a rare one.
  return [
    `${total}; --verbose lists all`,
    ...table(kinds.map(({ action, type, names }) => [action, type, nameList(names)])),
  ];
}

function provisionersLast(type: string, other: string): number {
  return Number(isProvisionerType(type)) - Number(isProvisionerType(other)) || type.localeCompare(other);
}

function costLines(cost: Cost): string[] {
  const { before, after, unknown, snapshots } = cost;
  if (snapshots === undefined) return priceLines(cost);
  const retained = `the data in ${snapshots === 1 ? "1 snapshot, until you delete it" : `${snapshots} snapshots, until you delete them`}`;
  if (after === 0 && unknown.length === 0)
    return [`${dollars(before)} a month now; afterwards you still pay for ${retained}`];
  return [...priceLines(cost), `you also pay for ${retained}`];
}

function priceLines({ before, after, difference, unknown }: Cost): string[] {
  const change = `${dollars(before)} a month now, ${dollars(after)} afterwards (${difference < 0 ? "-" : "+"}${dollars(Math.abs(difference))})`;
  if (unknown.length === 0) return [difference === 0 ? `${dollars(after)} a month, as before` : change];
  const list = `the price is not known for ${nameList(unknown)}`;
  return before === 0 && after === 0
    ? [list]
    : [difference === 0 ? `at least ${dollars(after)} a month` : `at least ${change}`, list];
}

function dollars(amount: number): string {
  return `$${amount.toFixed(2)}`;
}
