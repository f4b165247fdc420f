import { CLUSTER_TAG, VOLUME_TAG } from "../../../lib/contracts/aws-tags";
import { storedMachines } from "../../../lib/contracts/provisioner-access";
import { tagOf, type Values } from "../../../client/terraform/plan";
import { type Change, inputOf, isDeleted } from "./changes";
import { isContacted } from "./hosts";
import type { Machine } from "./machines";
import { nameList } from "./name-list";
import type { Candidate, DataAction } from "./summary";

/** A volume that exists before the deploy. */
export interface Volume extends Candidate<DataAction> {
  /** Name of its agent. */
  readonly host: string;
  /** Whether it stays, but its machine on AWS is replaced or stopped. */
  readonly isInterrupted: boolean;
}

type Effect = Pick<Volume, "action" | "detail">;

/** The deployed volumes of a plan. Each has a resource that releases it, from `lib/task/volumes/volumes.ts`, and may have a disk. */
export function volumesOf(changes: readonly Change[], machines: readonly Machine[]): Volume[] {
  const disks = new Map<string, Change>();
  const removals = new Map<string, Change>();
  for (const change of changes) {
    const { type, before = {} } = change;
    const [name, { fate, folder }] = [tagOf(before, VOLUME_TAG), inputOf(before)];
    if (type === "aws_ebs_volume" && name) disks.set(`${tagOf(before, CLUSTER_TAG)}/${name}`, change);
    if (type === "terraform_data" && fate && folder)
      removals.set(folder.split("/").slice(-2).join("/"), change);
  }
  // A volume that is renamed starts empty.
  const added = changes.flatMap(({ type, action, after }) => {
    const { fate, folder } = inputOf(after);
    return type === "terraform_data" && action === "create" && fate && folder
      ? folder.replace(/.*\//, "")
      : [];
  });
  // A deploy that was interrupted may have left a disk without the other resource.
  return [...new Set([...removals.keys(), ...disks.keys()])].sort().map((key) => {
    const [cluster = "", name = ""] = key.split("/");
    const [disk, removal] = [disks.get(key), removals.get(key)];
    const agentOf = (values: Values | undefined) => {
      const declared = inputOf(values).resource?.split("@")[1];
      const own =
        declared === undefined
          ? undefined
          : machines.find((one) => one.cluster === cluster && one.declaredAs === declared);
      return { declared, name: own?.ownName ?? own?.name ?? declared };
    };
    const [from, to] = [agentOf(removal?.before), agentOf(removal?.after)];
    const host = from.name ?? "its agent";
    const machine = machines.find((one) => one.cluster === cluster && one.name === host && isOnAws(one));
    // A machine that is created was lost.
    const isNew = machine?.action === "replace" || machine?.action === "create";
    let effect = disk ? diskEffect(disk, host, isNew) : folderEffect(removal as Change, host, machine, isNew);
    if (!disk && !machine) effect = serverEffect(removal as Change, host, changes) ?? effect;
    // Only a plan of `move-volume` gives a volume another agent.
    if (to.declared !== undefined && to.declared !== from.declared)
      effect = { action: "move", detail: `from ${host} to ${to.name}` };
    const addresses = [disk, removal].flatMap((one) =>
      one !== undefined && isDeleted(one) ? one.address : [],
    );
    if (removal?.action === "destroy" && added.length > 0)
      effect = { ...effect, detail: `${effect.detail}; no data goes to the new ${nameList(added)}` };
    const isInterrupted = removal?.after !== undefined && (isNew || machine?.action === "resize");
    return { name, cluster, ...effect, addresses, host, isInterrupted };
  });
}

function isOnAws({ addresses }: Machine): boolean {
  return addresses.some((address) => address.startsWith("aws_instance."));
}

/** Terraform takes `final_snapshot` from the state, not from the code. */
function diskEffect(disk: Change, host: string, isOnNewMachine: boolean): Effect {
  const what = `disk of ${disk.before?.size} GiB`;
  if (!isDeleted(disk))
    return isOnNewMachine
      ? { action: "move", detail: `${what}; moves to the new ${host}, and its task waits for that` }
      : { detail: "" };
  const fate = disk.action === "replace" ? "replaced" : "deleted";
  if (disk.before?.final_snapshot === true)
    return { action: "keep", detail: `as a snapshot, for which you pay; the ${what} is ${fate}` };
  return { action: "delete", detail: `${what}; ${fate} without a snapshot` };
}

/**
 * The effect on a folder if the plan deletes its server, which may be of any provider. Only the host's `instanceId` identifies that for
 * certain: an address may also be that of a floating IP.
 */
function serverEffect(removal: Change, host: string, changes: readonly Change[]): Effect | undefined {
  const [machine] = storedMachines(inputOf(removal.before).hosts ?? "");
  if (machine === undefined) return undefined;
  const deleted = changes.filter(isDeleted);
  const server = deleted.find(
    ({ before }) =>
      machine.record === `${machine.name ?? machine.host}_${String(before?.id).replaceAll("/", "_")}`,
  );
  if (server) return { action: "delete", detail: `folder on ${host}; deleted with ${server.address}` };
  const owners = deleted.filter(({ before = {} }) =>
    Object.entries(before).some(
      ([key, value]) => /(?:^|_)ip(?:v[46])?(?:_|$)/.test(key) && value === machine.host,
    ),
  );
  if (owners.length === 0) return undefined;
  const names = owners.map(({ address }) => address).join(" or ");
  return { action: "may-lose", detail: `folder on ${host}; deleted with ${names}, if that is its server` };
}

/** @param machine its machine, if that is on AWS */
function folderEffect(
  removal: Change,
  host: string,
  machine: Machine | undefined,
  isOnNewMachine: boolean,
): Effect {
  const what = `folder on ${host}`;
  if (isOnNewMachine || machine?.action === "remove")
    return { action: "delete", detail: `${what}; deleted with that machine` };
  if (removal.action !== "destroy") return { detail: "" };
  const { fate, folder = "" } = inputOf(removal.before);
  const { removes } = removal.metadata;
  const retained = removes?.kind === "volume" ? removes.kept : [];
  const isRetained =
    fate === "keep" || retained.includes(String(removal.planned.index)) || !isContacted(removal);
  return isRetained
    ? { action: "keep", detail: `${what}; stays in ${folder}` }
    : { action: "delete", detail: what };
}
