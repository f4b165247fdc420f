import type { Laggard, MasterFaults } from "../../../machines/protocol/requests/reports";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { mastersOf } from "../../../client/cluster/launcher";
import type { LauncherResponse } from "../../../client/cluster/launcher/masters";
import type { ReplicaStatus } from "../../../client/cluster/replicas";
import { onEach, type RemoteRun } from "../../../client/cluster/ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../../../client/cluster/ssh/ssh-args";
import { MAX_QUERIED_AGENTS, FULL, percentUsed } from "../../../client/cluster/volumes/volume-states";
import { COMMAND } from "../../../client/terminal/print";

/** The folders to which a node writes. Each may have a disk of its own. */
const FOLDERS =
  "/ /run /tmp /opt /var/log /var/lib/mesos /var/lib/zookeeper /var/lib/cdktf-mesos-volumes/*/*/";

/** Prints `down UNIT` for each unit that should run and does not, and the use of the disks. Machines of a rehearsal have neither. */
const MACHINE_QUERY =
  "test -d /run/systemd/system || exit 0; " +
  "for unit in weave zookeeper mesos-master mesos-launcher mesos-agent mesos-dns mesos-network; do " +
  'systemctl is-enabled --quiet "$unit" && ! systemctl is-active --quiet "$unit" && echo "down $unit"; ' +
  `done; sudo sh -c 'df -P ${FOLDERS}; df -Pi ${FOLDERS} | sed "s/^/inodes /"'`;

const LAUNCHER_DOWN =
  "the launcher does not run on the first master that answers, and no task starts while that master leads; " +
  "to see why, run there: sudo journalctl -n 50 -u mesos-launcher";

/**
 * Remarks of `status` on machines: masters that do not answer, full disks, units that do not run, agents that are behind, and damaged files.
 *
 * @param replicas absent if the remarks follow an error, which names the silent masters, instead of the tables
 */
export async function machineRemarks(
  cluster: DeployedCluster,
  replicas?: readonly ReplicaStatus[],
): Promise<string[]> {
  const isOutage = replicas === undefined;
  const ofLauncher = replicas?.some((one) => one.launcher_down) ? [LAUNCHER_DOWN] : [];
  // we know nothing about machines that a program describes in its own outputs
  if (cluster.name === undefined) return ofLauncher;
  const { masters, agents, volumes = [] } = cluster;
  const hosts = [...masters, ...agents.slice(0, MAX_QUERIED_AGENTS), ...volumes.map(({ host }) => host)];
  const [runs, faults] = await Promise.all([
    onEach(cluster, [...new Set(hosts)], MACHINE_QUERY),
    mastersOf(cluster).each("faults", {}),
  ]);
  const remarks = runs.flatMap((run) => {
    const name = machineName(cluster, run.host);
    if (run.status === SSH_COULD_NOT_CONNECT)
      // Mesos reports lost agents
      return masters.includes(run.host) && !isOutage ? [silentMaster(name, run, masters.length)] : [];
    // the remarks on volumes cover the bytes of their own disks
    const covered = isOutage
      ? []
      : volumes.filter(({ disk }) => disk !== undefined).map(({ folder }) => folder);
    return [
      ...diskRemarks(name, run, covered),
      ...unitRemarks(name, downUnits(run)),
      ...faults
        .filter(({ host }) => host === run.host)
        .flatMap((response) => faultRemarks(cluster, name, response)),
    ];
  });
  return runs.some((run) => downUnits(run).includes("mesos-launcher"))
    ? remarks
    : [...remarks, ...ofLauncher];
}

/** Adds the problems of the machines to an error of `status`, as they may be its cause. */
export async function explained(cluster: DeployedCluster, error: Error): Promise<Error> {
  const remarks = await machineRemarks(cluster).catch((): string[] => []);
  if (remarks.length === 0) return error;
  const rescue = cluster.volumes ? ["the commands backup and cp can still copy the data of volumes"] : [];
  return new Error([error.message, ...remarks, ...rescue].join("\n"), { cause: error });
}

function silentMaster(name: string, { stderr }: RemoteRun, masters: number): string {
  const needed = `Mesos needs ${Math.floor(masters / 2) + 1} of ${masters} masters`;
  return `${name} cannot be reached, and ${needed}; start or replace it\n  ${stderr.split("\n").at(-1)}`;
}

function downUnits({ stdout }: RemoteRun): string[] {
  return stdout.match(/(?<=^down )\S+$/gm) ?? [];
}

function unitRemarks(name: string, units: readonly string[]): string[] {
  if (units.length === 0) return [];
  const log = `npx ${COMMAND} ssh ${name} -- sudo journalctl -n 50 -u ${units.join(" -u ")}`;
  return [`${name} does not run ${units.join(", ")}; to see why, run: ${log}`];
}

function faultRemarks(
  cluster: DeployedCluster,
  name: string,
  { result, error }: LauncherResponse<MasterFaults>,
): string[] {
  // A launcher cannot report its own program.
  if (error !== undefined)
    return error.code === "failed" ? [`${name}: ${error.message.split("\n").at(-1)}`] : [];
  const behind = result.behind.map((one) => ({ ...one, address: machineName(cluster, one.address) }));
  return [...behindRemarks(behind), ...formatRemarks(behind), ...damageRemarks(name, result.damaged)];
}

function behindRemarks(behind: readonly Laggard[]): string[] {
  const silent = behind.filter(({ unit }) => unit !== undefined);
  const { address, unit } = silent[0] ?? {};
  if (address === undefined) return [];
  const count = new Set(silent.map((one) => one.address)).size;
  const who = count === 1 ? `${address} does` : `${count} agents, such as ${address}, do`;
  return [
    `${who} not follow changes, and may send connections to replicas that have ended; ` +
      `to see why, run there: sudo journalctl -n 50 -u ${unit}`,
  ];
}

function formatRemarks(behind: readonly Laggard[]): string[] {
  const addresses = behind.flatMap(({ address, unit }) => (unit === undefined ? address : []));
  if (addresses.length === 0) return [];
  return [
    `agents that have missed the migration get no tasks: ${addresses.join(", ")}; ` +
      `renew them in the project that creates the cluster (npx ${COMMAND} renew), or switch them off if it no longer lists them`,
  ];
}

function damageRemarks(name: string, [first, ...others]: readonly string[]): string[] {
  if (first === undefined) return [];
  const files =
    others.length === 0 ? `a damaged file, ${first}` : `${others.length + 1} damaged files, such as ${first}`;
  return [`${name} has ${files}; run cdktf-mesos deploy --repair`];
}

function diskRemarks(name: string, { stdout }: RemoteRun, covered: readonly string[]): string[] {
  const rows = [...stdout.matchAll(/^(inodes )?.* (\d+) +(\d+) +\d+% +(\/.*)$/gm)];
  const remarks = rows.flatMap(([, inodes, used, free, folder = ""]) => {
    const percent = percentUsed(Number(used), Number(free));
    if (percent < FULL || (!inodes && covered.includes(folder))) return [];
    const state = inodes ? `has used ${percent}% of its inodes` : `is ${percent}% full`;
    const find = `sudo du -xh ${inodes ? "--inodes " : ""}${folder} | sort -h | tail -n 20`;
    return (
      `the disk of ${name} ${state}; delete files in ${folder} there\n` +
      `  to find the largest folders, run: npx ${COMMAND} ssh ${name} -- ${find}`
    );
  });
  return [...new Set(remarks)];
}
