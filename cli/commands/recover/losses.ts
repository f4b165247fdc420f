/** Decides which hosts and volumes are lost, from the program, the state and the hosts' responses. */
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { type ClusterMachines, machineName } from "../../../client/cluster/machine-names";
import type { HostKindResult } from "../../../client/cluster/machines/host-kinds";
import { machineLogin } from "../../../client/cluster/ssh/login";
import type { DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import { type Change, inputOf } from "../../deploy/summary/changes";
import { isHostRemoval } from "../../deploy/summary/hosts";
import { referenceOf } from "../../../client/stacks/template";
import { COMMAND } from "../../../client/terminal/print";
import { storedMachines } from "../../../lib/contracts/provisioner-access";

/** The folder of a volume on its host. No task can use a `blocked` one until it gets data. */
export type Content = "data" | "empty" | "blocked" | "missing";

export const isLost = (content: Content | undefined): boolean =>
  content === "missing" || content === "blocked";

/** A host as the last deploy has left it in the state. */
export interface RecordedHost {
  readonly name: string;
  readonly address: string;
  readonly port: string;
  readonly user: string;
  /** Its instance id, which also names the record of its host keys. */
  readonly id: string;
}

/** The parts of a cluster that must come back. */
export interface Losses {
  /** The program's hosts that must be set up. */
  readonly blank: readonly string[];
  /** The state's hosts that are reinstalled, replaced or removed. */
  readonly gone: readonly RecordedHost[];
  /** Those of them that may still run, at an address that the program no longer has. */
  readonly left: readonly RecordedHost[];
  /** The volumes that need data. */
  readonly lost: readonly DeployedVolume[];
  /** The volumes that Terraform must create again, around a folder that is blocked or has kept its data. */
  readonly adopted: readonly DeployedVolume[];
}

/** @throws Error unless each host of the program is blank or a node of the cluster */
export function requireUsable(cluster: ClusterMachines, responses: readonly HostKindResult[]): void {
  const problems = responses.flatMap(({ host, kind, detail }) => {
    const machine = `${machineName(cluster, host)} (${host})`;
    if (kind === "foreign")
      return `${machine} belongs to the cluster ${detail}; put another server's address into your program`;
    if (kind !== "unreachable") return [];
    return (
      `cannot log in to ${machine}: ${detail}\n` +
      "  Start it, and check that it accepts your SSH key. If it is lost, put a new server's address into your program."
    );
  });
  if (problems.length > 0) throw new Error(problems.join("\n"));
}

/**
 * @param cluster as the program declares it
 * @param state the cluster's resources
 * @param contents by the names of the volumes
 * @throws Error with the fix, if something is lost that this command cannot bring back safely
 */
export function lossesOf(
  cluster: DeployedCluster,
  state: readonly Change[],
  responses: readonly HostKindResult[],
  contents: ReadonlyMap<string, Content>,
): Losses {
  const nameOf = (host: string) => cluster.ownLogins?.get(host)?.name ?? host;
  const blank = responses.filter(({ kind }) => kind === "blank").map(({ host }) => host);
  if (cluster.scope !== undefined) return lossesOfGuest(cluster, state, blank, contents);
  const living = responses.filter(({ kind }) => kind === "node").map(({ host }) => nameOf(host));
  const recorded = state.filter(isHostRemoval).map(recordedHost);
  const gone = recorded.filter(({ name }) => !living.includes(name));
  const logins = responses.map(({ host }) => machineLogin(cluster, host));
  const left = gone.filter(
    (old) => !logins.some(({ address, port }) => address === old.address && port === old.port),
  );
  const hasTasks = responses.some(({ hasLauncher }) => hasLauncher);
  const [lost, adopted]: [DeployedVolume[], DeployedVolume[]] = [[], []];
  for (const volume of cluster.volumes ?? []) {
    const record = state.find(({ address }) => address === referenceOf(volume.id));
    const [before, content] = [inputOf(record?.planned.change.before).host, contents.get(volume.name)];
    const hasMoved = before !== undefined && before !== volume.agent;
    if (hasMoved && living.includes(before))
      throw new Error(
        `the volume ${volume.name} is on ${machineName(cluster, before)}, which still runs, but the program has it on ${machineName(cluster, volume.agent)}; ` +
          `undo that edit, or run: npx ${COMMAND} move-volume`,
      );
    const hasNewHost = hasMoved || blank.includes(volume.host);
    // as after a first deploy that was interrupted. On an agent, a task may have outlived the masters.
    const isUnused = !hasTasks && (content === "missing" || cluster.masters.includes(volume.host));
    // Otherwise, a missing volume without a record has not been deployed yet.
    const isLost =
      hasNewHost || isUnused
        ? content !== "data"
        : content === "blocked" || (content === "missing" && record !== undefined);
    if (isLost) lost.push(volume);
    if (hasNewHost || (isLost && record === undefined)) adopted.push(volume);
  }
  if (blank.length + lost.length + adopted.length === 0) return { blank, gone: [], left: [], lost, adopted };
  refuseUnknown(living.filter((name) => !recorded.some((one) => one.name === name)));
  requireMajority(responses.filter(({ host }) => cluster.masters.includes(host)));
  return { blank, gone, left, lost, adopted };
}

/** An environment on a shared cluster has no hosts of its own. It may have lost its state too, so a missing volume counts as lost. */
function lossesOfGuest(
  { volumes = [], instanceIds }: DeployedCluster,
  state: readonly Change[],
  blank: readonly string[],
  contents: ReadonlyMap<string, Content>,
): Losses {
  if (blank.length > 0)
    throw new Error(
      `${blank.join(", ")} must be set up first; run recover for production, and then for this environment`,
    );
  const lost = volumes.filter(({ name }) => isLost(contents.get(name)));
  const recorded = state.filter(({ planned }) => inputOf(planned.change.before).hosts).map(recordedHost);
  const gone = recorded.filter(({ id }) => ![...instanceIds.values()].includes(id));
  return { blank, gone, left: [], lost, adopted: lost };
}

function recordedHost({ planned }: Change): RecordedHost {
  const input = inputOf(planned.change.before);
  const [machine] = storedMachines(input.hosts ?? "");
  const { host: address = "", record: id = "", name = address, user, port } = machine ?? {};
  return { name, address, id, user: user || `${input.user}`, port: port || `${input.port}` };
}

const REMOVE_NODE =
  "which ends the tasks there and keeps the data of volumes. Then recover again:\n  sudo /opt/cdktf-mesos/bin/remove-node";

/** Such nodes may have other passwords than a new state would give the rest. */
function refuseUnknown(names: readonly string[]): void {
  if (names.length === 0) return;
  throw new Error(
    `the state does not know these machines of the cluster: ${names.join(", ")}. If one only has a new address, set its 'name' to the old one. ` +
      `If another computer has the state, recover there. If the state is lost, run this on each of them, ${REMOVE_NODE}`,
  );
}

/** New masters can join only a majority, or found a cluster together. A master without a launcher is from an interrupted recovery. */
function requireMajority(masters: readonly HostKindResult[]): void {
  const living = masters.filter(({ kind }) => kind === "node");
  if (2 * living.length > masters.length || !living.some(({ hasLauncher }) => hasLauncher)) return;
  throw new Error(
    `most masters are lost, so all must be set up again. Run this on ${living.map(({ host }) => host).join(" and ")}, ${REMOVE_NODE}`,
  );
}

/**
 * The line of the plan for a host that the program no longer has.
 *
 * @throws Error if it may still serve newer data than any backup has, unless the user has named it
 */
export function farewell({ host, kind, detail }: HostKindResult, abandoned: readonly string[] = []): string {
  const refusesLogin = kind === "unreachable" && detail.includes("Permission denied");
  if (kind === "node" || refusesLogin) {
    const state = refusesLogin
      ? "still answers, but refuses your key"
      : "still runs as a machine of the cluster";
    if (abandoned.includes(host)) return `${state}. Shut it down, or its jobs and backups go on`;
    throw new Error(
      `the old host ${host} ${state}, so it may have newer data than your backups. To keep that data:\n` +
        "  1. Put its address back into the program.\n" +
        `  2. Run npx ${COMMAND} stop --all.\n` +
        `  3. Run npx ${COMMAND} backup --to REPOSITORY, or npx ${COMMAND} run JOB for a VolumeBackup.\n` +
        "  4. Shut it down, put the new address into the program, and recover again. After backup --to, add --from REPOSITORY.\n" +
        `To go on without it, add: --abandon ${host}`,
    );
  }
  if (kind !== "unreachable") return "is no longer a machine of the cluster";
  const state = detail.includes("Host key verification failed")
    ? "has another host key now"
    : `does not answer (${detail})`;
  return `${state}. If it still runs, it has newer data than your backups, and must be shut down`;
}
