import { gzipSync } from "node:zlib";
import { CLUSTER_TAG, USER_DATA_TAG, userDataChecksum } from "../../../lib/contracts/aws-tags";
import { blocksOf, metadataOf, type Template } from "../../stacks/template";
import { userDataContent } from "../../stacks/user-data";
import { isCombined, type Plan, type ResourceChange, tagOf, type Values } from "../../terraform/plan";
import { nameInTag } from "../machine-names";

/** A machine of a stack. */
export interface NamedMachine {
  /** Its address in Terraform. */
  readonly address: string;
  /** Like `agent-1`. */
  readonly name: string;
  /** Its tag `Name`, by which volumes refer to it. */
  readonly tag: string;
}

/** A machine that differs from what its stack declares. */
export interface OutdatedMachine extends NamedMachine {
  /** Differences from the declaration, such as `type t3.large, now m7i.large`. */
  readonly differences: readonly string[];
  /** Whether it has another type than declared. Until the first machine of a kind has the new type, Terraform refuses every plan. */
  readonly hasOldType: boolean;
  /** Whether it is a master that starts or stops running tasks. Terraform refuses every plan that does not replace it. */
  readonly hasOldRoles?: boolean;
}

/** The parts of a machine that a deploy leaves as they are, each after its label in messages. */
const PARTS: readonly (readonly [label: string, read: (machine: Values) => string])[] = [
  ["type ", (machine) => argumentOf(machine, "instance_type")],
  ["image ", (machine) => argumentOf(machine, "ami")],
  ["", marketOf],
  ["", (machine) => (isCombined(machine) ? "master and agent" : "master only")],
  // a master stays where its network interface is
  ["subnet ", (machine) => (isMaster(namesOf(machine)) ? "" : argumentOf(machine, "subnet_id"))],
];

function argumentOf(machine: Values, name: string): string {
  return String(machine[name] ?? "");
}

/** Only the content counts, because the packed bytes depend on the Node that has made them. */
function checksumOf(machine: Values): string {
  const packed = () => gzipSync(userDataContent(argumentOf(machine, "user_data_base64"))).toString("base64");
  return tagOf({ tags: machine.tags }, USER_DATA_TAG) ?? userDataChecksum(packed());
}

function rootDiskOf({ root_block_device: disks }: Values): number {
  return Number(blocksOf(disks)[0]?.volume_size ?? NaN);
}

function marketOf({ instance_market_options: options }: Values): string {
  const [first] = (options ?? []) as readonly Values[];
  return first?.market_type === "spot" ? "spot instance" : "on demand";
}

/**
 * Finds the machines of clusters that differ from their declaration.
 *
 * @param plan replaces every machine: only then does Terraform show the attributes of a new one
 * @param cluster name of the only cluster to look at; by default all
 * @returns the machines in the order in which they can be replaced
 */
export function outdatedMachines(
  { resource_changes: changes = [] }: Plan,
  cluster?: string,
): OutdatedMachine[] {
  return changes
    .filter(({ change }) => cluster === undefined || tagOf(change.before ?? {}, CLUSTER_TAG) === cluster)
    .flatMap(outdated)
    .sort(inOrder);
}

function outdated({ address, change: { before, after } }: ResourceChange): OutdatedMachine[] {
  if (!address.includes("aws_instance.") || !before || !after || tagOf(before, CLUSTER_TAG) === undefined)
    return [];
  const differences = PARTS.flatMap(([label, read]) => {
    const [old, now] = [read(before), read(after)];
    return old === now ? [] : `${label}${old}, now ${now || "a new one"}`;
  });
  if (checksumOf(before) !== checksumOf(after)) differences.push("older scripts or settings for the boot");
  // a larger one may have been enlarged by hand
  const [oldGiB, newGiB] = [rootDiskOf(before), rootDiskOf(after)];
  if (oldGiB < newGiB) differences.push(`root disk ${oldGiB} GiB, now ${newGiB} GiB`);
  if (differences.length === 0) return [];
  const hasOldType = before.instance_type !== after.instance_type;
  const roles = isCombined(before) !== isCombined(after) && { hasOldRoles: true };
  return [{ address, ...namesOf(before), differences, hasOldType, ...roles }];
}

/** A machine that a plan changes, and how, as in "resize NAME". */
export interface ChangedMachine extends NamedMachine {
  readonly verb: string;
}

/** All machines that a plan changes. */
export function changedMachines({ resource_changes: changes = [] }: Plan): ChangedMachine[] {
  return changes.flatMap(({ address, change: { actions, before, after } }) => {
    const verb = VERBS[actions.join()];
    if (!address.includes("aws_instance.") || verb === undefined) return [];
    return [{ address, ...namesOf(after ?? before ?? {}), verb }];
  });
}

const VERBS: Readonly<Record<string, string>> = {
  create: "add",
  delete: "remove",
  update: "change",
  "delete,create": "replace",
  "create,delete": "replace",
};

function namesOf(machine: Values): Pick<NamedMachine, "name" | "tag"> {
  const tag = String(tagOf(machine, "Name"));
  return { name: nameInTag(tagOf(machine, CLUSTER_TAG), tag), tag };
}

/** Agents before masters, each kind by its numbers: agents show first whether new machines work. */
function inOrder(one: OutdatedMachine, other: OutdatedMachine): number {
  return (
    Number(isMaster(one)) - Number(isMaster(other)) ||
    one.name.localeCompare(other.name, "en", { numeric: true })
  );
}

/** Whether a machine is a master, by the name that the library gives it. */
export function isMaster({ name }: Pick<OutdatedMachine, "name">): boolean {
  return /^master-\d+$/.test(name);
}

/**
 * The machines to replace next: one, or at first the first one of each kind whose type or roles have changed, as Terraform refuses
 * every plan without them.
 */
export function nextMachines(outdated: readonly OutdatedMachine[]): OutdatedMachine[] {
  const refused = outdated.filter(
    ({ name, hasOldType, hasOldRoles }) => (hasOldType || hasOldRoles) && name.endsWith("-1"),
  );
  return refused.length > 0 ? refused : outdated.slice(0, 1);
}

/**
 * The resources to which plans must be limited while machines are in subnets that the stack no longer declares: all others that
 * change with the machines. The check that refuses to remove such subnets is not among them, nor are guards, which may depend on it.
 *
 * @param plan replaces every machine
 * @returns none if the plan removes no subnet
 */
export function targetsBesideSubnets({ resource_changes: changes = [] }: Plan, template: Template): string[] {
  const isRemoved = ({ change }: ResourceChange) => change.actions.join() === "delete";
  if (!changes.some((change) => change.address.includes("aws_subnet.") && isRemoved(change))) return [];
  const metadata = metadataOf(template);
  return changes
    .filter((change) => !isRemoved(change) && !["no-op", "read"].includes(change.change.actions.join()))
    .map(({ address }) => address)
    .filter((address) => !metadata.get(address)?.keepsSubnets && !metadata.get(address)?.isGuard);
}
