import { CLUSTER_TAG } from "../../../lib/contracts/aws-tags";
import { isMaster } from "../../../client/cluster/machines/outdated";
import { bearable } from "../../inspect/plan-guard/master-losses";
import { blocksOf } from "../../../client/stacks/template";
import { plural } from "../../../lib/contracts/plural";
import { isCombined, tagOf, type Values } from "../../../client/terraform/plan";
import { byName, type Change } from "./changes";
import { hostsOf } from "./hosts";
import type { Candidate, MachineAction } from "./summary";

/** A machine of a cluster, or a group that AWS scales. */
export interface Machine extends Candidate<MachineAction> {
  /** Set for a master that is an agent too. */
  readonly runsTasks?: boolean;
  /** The name or address by which volumes refer to a host of your own. */
  readonly declaredAs?: string;
}

type Effect = Pick<Machine, "action" | "detail">;

/** All machines of a plan, also those that stay as they are: masters, then agents. */
export function machinesOf(changes: readonly Change[]): Machine[] {
  const onAws = changes.filter(({ type }) => type === "aws_instance" || type === "aws_autoscaling_group");
  const machines = [...onAws.flatMap((one) => ours(one, effectOf(one))), ...hostsOf(changes)];
  const live = new Set(machines.filter((one) => isMaster(one) && !isGone(one)).map(({ cluster }) => cluster));
  const withTasks = (one: Machine) =>
    !isMaster(one) && isWiped(one) && live.has(one.cluster)
      ? { ...one, detail: `${one.detail}; its tasks restart elsewhere` }
      : one;
  return machines
    .map(withTasks)
    .sort((one, other) => Number(isMaster(other)) - Number(isMaster(one)) || byName(one, other));
}

/** Whether a machine loses the files of its tasks. */
export function isWiped({ action }: Machine): boolean {
  return action === "replace" || action === "remove" || action === "clean";
}

function isGone({ action }: Machine): boolean {
  return action === "remove" || action === "clean" || action === "forget";
}

/** Warnings for clusters that stay, but lose the majority of their masters. */
export function majorityWarnings(machines: readonly Machine[]): string[] {
  const all = machines.filter(isMaster);
  return [...new Set(all.map(({ cluster }) => cluster))].flatMap((cluster) => {
    const masters = all.filter((one) => one.cluster === cluster);
    const down = masters.filter((one) => isWiped(one) || one.action === "resize");
    if (masters.every(isGone) || down.length <= bearable(masters.length)) return [];
    if (masters.length === 1) {
      const effect = down.some(isWiped)
        ? "is replaced, so all its services stop"
        : "is stopped, and nothing restarts tasks meanwhile";
      return `the only master of ${cluster} ${effect}`;
    }
    return (
      `${down.length} of ${plural(masters.length, "master")} of ${cluster} go down at once, so Mesos loses its majority` +
      `${down.some(isWiped) ? " and its data" : ""}; change at most ${bearable(masters.length)} at a time`
    );
  });
}

/** Leaves out resources that belong to no cluster. */
function ours({ address, before, after = before ?? {} }: Change, effect: Effect): Machine[] {
  const tag = (name: string) =>
    tagOf({ tags: after.tags }, name) ?? blocksOf(after.tag).find(({ key }) => key === name)?.value;
  const [cluster, name] = [tag(CLUSTER_TAG), String(tag("Name"))];
  if (typeof cluster !== "string" || !name.startsWith(`${cluster}-`)) return [];
  const part = name.slice(cluster.length + 1);
  const roles = isCombined(before ?? after) && { runsTasks: true };
  return /^(?:master|agent)-/.test(part)
    ? [{ name: part, cluster, ...effect, ...roles, addresses: [address] }]
    : [];
}

function effectOf(change: Change): Effect {
  const { action, before = {}, after = {} } = change;
  const isGroup = change.type === "aws_autoscaling_group";
  const [old, now] = [before, after].map(({ min_size, max_size, instance_type }) =>
    isGroup ? `${min_size} to ${max_size} machines` : String(instance_type ?? "unknown type"),
  );
  const scaled = isGroup ? ", scaled by AWS" : "";
  const size = isGroup || old === now ? now + scaled : `from ${old} to ${now}`;
  if (action === "create") return { action, detail: now + scaled };
  if (action === "replace") return { action, detail: [size, ...whyReplaced(change)].join("; ") };
  if (action === "destroy") return { action: "remove", detail: old + scaled };
  if (action !== "update") return { detail: "" };
  if (isGroup && old !== now) return { action, detail: `${now}, before ${old}` };
  // The type of an instance can change only while it is stopped.
  if (old !== now) return { action: "resize", detail: `${size}; stopped meanwhile` };
  const effect = isGroup ? "applies to new machines only" : "keeps running";
  return { action, detail: `${changedAttributes(before, after)}; ${effect}` };
}

function whyReplaced(change: Change): string[] {
  if (change.isTainted) return ["its creation did not finish, or it was tainted by hand"];
  if (change.planned.action_reason === "replace_by_request") return ["as requested"];
  const names = new Set(change.planned.change.replace_paths?.map(([name]) => String(name)));
  return names.size === 0 ? [] : [attributesText([...names], change.before ?? {}, change.after ?? {})];
}

function changedAttributes(before: Values, after: Values): string {
  const differs = (name: string) =>
    name !== "tags_all" && JSON.stringify(before[name]) !== JSON.stringify(after[name]);
  return attributesText(Object.keys(after).filter(differs), before, after) || "new settings";
}

/** Shows the old and the new value of each attribute, if both are single words. That leaves out sensitive ones, and all of the user-data. */
function attributesText(names: readonly string[], before: Values, after: Values): string {
  const isWord = (value: unknown) =>
    typeof value !== "object" && value !== undefined && /^[\w.:/-]{1,39}$/.test(String(value));
  const text = (name: string) =>
    !name.startsWith("user_data") && isWord(before[name]) && isWord(after[name])
      ? `${name} from ${before[name]} to ${after[name]}`
      : `new ${name}`;
  return names.map(text).join(", ");
}
