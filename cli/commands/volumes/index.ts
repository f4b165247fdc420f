import { basename } from "node:path";
import { Command, Option } from "commander";
import { cluster } from "../../../client/cluster/chosen-cluster";
import { isInScope } from "../../../client/cluster/environment-scope";
import { PRODUCTION } from "../../../lib/contracts/environment-format";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { numberedNames } from "../../../client/cluster/machine-names";
import { recordChange } from "../../../client/cluster/releases/record";
import { COMMAND, print, warn } from "../../../client/terminal/print";
import { printable, textTable } from "../../../client/terminal/text";
import { sizeText } from "../../../lib/contracts/upload-format";
import { clusterHelp } from "../../command-line/help";
import { confirm } from "../../deploy/apply";
import { deleteData, type Inventory, takeInventory } from "./query-cluster";
import type { Evaluated } from "./evaluate-use";

const HELP = `
It covers all stacks and projects on the cluster. Data is unused if no deployed
service or job mounts it, not even a stopped one, and it is no declared volume.
--delete needs an answer from every master and agent, and cannot be undone.

--json prints a list with name, kind, agent, path, bytes, usedBy, isUnused and
remark. The size of a volume includes the parts that are listed below it.

Examples:
  $ npx ${COMMAND} volumes
  $ npx ${COMMAND} volumes --delete blog-data/volumes/old
  $ npx ${COMMAND} volumes --delete --all
${clusterHelp("all is listed, or deleted", "a master or an agent did not answer, so the list is incomplete")}`;

interface Options {
  readonly json?: boolean;
  readonly delete?: boolean;
  readonly all?: boolean;
  readonly autoApprove?: boolean;
}

export const command: Command = new Command("volumes")
  .description("List all data on the agents with its size, or delete data that nothing uses.")
  .argument("[name...]", "names from the list; a volume is listed with its parts (default: all)")
  .option("--json", "print JSON, for programs")
  .addOption(new Option("--delete", "delete the named data, after asking").conflicts("json"))
  .option("--all", "with --delete: all data that is unused")
  .option("--auto-approve", "do not ask")
  .addHelpText("after", HELP)
  .action(volumes);

async function volumes(names: readonly string[], options: Options): Promise<void> {
  if (options.delete && names.length > 0 === Boolean(options.all))
    command.error("error: --delete needs either names or --all");
  if (!options.delete && (options.all || options.autoApprove))
    command.error("error: --all and --auto-approve need --delete");
  const deployed = await cluster();
  const inventory = await takeInventory(deployed);
  if (options.delete) return remove(deployed, inventory, names, options);
  const { data, problems } = ofEnvironment(deployed, inventory);
  problems.map(printable).forEach(warn);
  const listed = names.length === 0 ? data : named(data, names, (one) => [one.name, basename(one.home)]);
  print(
    options.json
      ? JSON.stringify(
          listed.map((one) => jsonOf(deployed, one)),
          null,
          2,
        )
      : listLines(listed).join("\n"),
  );
  if (problems.length > 0) process.exitCode = 1;
}

/**
 * The data of the command's environment. Production also sees that of the others, because destroyed ones leave theirs behind.
 *
 * @param isForAll whether it is for `--all`, which never reaches into another environment
 */
export function ofEnvironment(
  deployed: Pick<DeployedCluster, "scope">,
  inventory: Inventory,
  isForAll = false,
): Inventory {
  if (!isForAll && (deployed.scope?.chosen ?? PRODUCTION) === PRODUCTION) return inventory;
  return { ...inventory, data: inventory.data.filter(({ home }) => isInScope(deployed, basename(home))) };
}

async function remove(
  deployed: DeployedCluster,
  inventory: Inventory,
  names: readonly string[],
  options: Options,
): Promise<void> {
  const chosen = toDelete(ofEnvironment(deployed, inventory, options.all), names);
  if (chosen.length === 0) return print("no data is unused");
  tableOf(chosen).forEach(print);
  await confirm(
    `Delete this data for good, ${totalOf(chosen)} in all?`,
    options,
    new AbortController().signal,
  ).catch(() => Promise.reject(new Error("not confirmed, so nothing was deleted")));
  for (const one of chosen) {
    await deleteData(deployed, one, inventory.data);
    print(`deleted ${printable(one.name)} on ${one.agent}`);
    await recordChange(deployed, { action: "volumes", detail: `--delete ${printable(one.name)}` });
  }
}

/**
 * The unused data with these names, or else all that is unused.
 *
 * @throws Error if one of the names has none, or the inventory is incomplete
 */
export function toDelete({ data, problems }: Inventory, names: readonly string[]): Evaluated[] {
  if (problems.length > 0) throw new Error([...problems.map(printable), "nothing was deleted"].join("\n"));
  const chosen = names.length === 0 ? data : named(data, names, ({ name }) => [name]);
  const retained = chosen.find(
    ({ name }) => names.includes(name) && !chosen.some((one) => one.name === name && one.isUnused),
  );
  if (retained === undefined) return chosen.filter(({ isUnused }) => isUnused);
  const fix = retained.kind === "volume" ? "; remove the volume from its program, and deploy" : "";
  throw new Error(
    printable(`${retained.name} must be unused, got "${retained.remark}"${fix}. Nothing was deleted`),
  );
}

function named(
  data: readonly Evaluated[],
  names: readonly string[],
  namesOf: (one: Evaluated) => string[],
): Evaluated[] {
  const unknown = names.find((name) => !data.some((one) => namesOf(one).includes(name)));
  if (unknown !== undefined)
    throw new Error(`NAME must be in the list of npx ${COMMAND} volumes, got ${JSON.stringify(unknown)}`);
  return data.filter((one) => namesOf(one).some((name) => names.includes(name)));
}

/** The table for people, with the space that a deletion would free. */
export function listLines(data: readonly Evaluated[]): string[] {
  if (data.length === 0) return ["the agents have no data of volumes"];
  const unused = data.filter(({ isUnused }) => isUnused);
  if (unused.length === 0) return tableOf(data, true);
  const backups = unused.some(({ kind }) => kind === "folder")
    ? ["unused folders within a volume are part of its backups"]
    : [];
  const hint = `${totalOf(unused)} is unused; to delete some, run: npx ${COMMAND} volumes --delete NAME`;
  return [...tableOf(data, true), "", ...backups, hint];
}

function tableOf(data: readonly Evaluated[], indents = false): string[] {
  const rows = data.map(({ name, path, home, agent, bytes, remark }) => [
    (indents && path.startsWith(`${home}/`) ? "  " : "") + printable(name),
    agent,
    sizeText(bytes),
    remark,
  ]);
  return textTable(["name", "agent", "size", "state"], rows);
}

function totalOf(data: readonly Evaluated[]): string {
  return sizeText(data.reduce((sum, { bytes }) => sum + bytes, 0));
}

/** In JSON, an agent of a group has its number in the whole cluster. */
function jsonOf(
  deployed: DeployedCluster,
  { name, kind, host, path, bytes, usedBy, isUnused, remark }: Evaluated,
): object {
  const agent = deployed.ownLogins?.get(host)?.name ?? numberedNames(deployed).get(host) ?? host;
  return { name, kind, agent, path, bytes, usedBy, isUnused, remark };
}
