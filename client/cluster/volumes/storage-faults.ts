/** Finds lost volumes and full disks. A replica may look healthy with either, but `status` and `deploy` must fail. */
import type { DeployedCluster } from "../deployed-cluster";
import { hostsByAddress, machineName } from "../machine-names";
import { hasCompleted, isStopped, type ReplicaStatus } from "../replicas";
import { onEach, type RemoteRun } from "../ssh/run";
import { MAX_QUERIED_AGENTS, FULL, percentUsed, readState, VOLUMES } from "./volume-states";

/** Has the files and the output of all containers of an agent. */
const CONTAINERS = "/var/lib/mesos";

/** A disk with less is full. A database deletes the file that it could not finish, and PostgreSQL's have 16 MiB. */
const LEAST_FREE = { bytes: 16 * 2 ** 20, inodes: 10 };

/** No name of a volume begins with a colon. */
const STORAGE_QUERY =
  `${VOLUMES} status; ` +
  `sudo sh -c 'stat --file-system --format=":disk %S %b %a %c %d %n" ${CONTAINERS} /var/lib/cdktf-mesos-volumes/*/*'`;

const LOSSES: Readonly<Record<string, (name: string) => string>> = {
  "no-data": (name) => `the volume ${name} has lost its data`,
  "no-disk": (name) => `the disk of the volume ${name} is not mounted`,
};

/** Queries the agents that are masters too. That needs no further login, so it can overlap the query for the replicas. */
export function queryStorageOfMasters(cluster: DeployedCluster): Promise<RemoteRun[]> {
  const hosts = cluster.masters.filter((host) => cluster.agents.includes(host));
  return onEach(cluster, hosts, STORAGE_QUERY).catch(() => []);
}

/**
 * A line for each lost volume, and for each full disk on which a service runs or has data. Stopped services do not count.
 *
 * @param replicas all of the cluster
 * @param services those that count; by default all
 * @param known results of `queryStorageOfMasters`
 */
export async function storageFaults(
  cluster: DeployedCluster,
  replicas: readonly ReplicaStatus[],
  services?: readonly string[],
  known: readonly RemoteRun[] = [],
): Promise<string[]> {
  const active = replicas.filter((one) => !isStopped(one) && (services?.includes(one.service) ?? true));
  const running = active.filter((one) => !hasCompleted(one));
  const unused = (cluster.volumes ?? []).flatMap(({ name }) =>
    usersOf(name, replicas).length > 0 ? [] : name,
  );
  const names = [
    ...new Set([...unused, ...active.flatMap(({ volumes = [] }) => volumes.map(({ name }) => name))]),
  ];
  const byAddress = hostsByAddress(cluster);
  const hostsOf = ({ mesos }: ReplicaStatus) =>
    mesos.flatMap(({ agent, reachable }) => (reachable !== false && byAddress.get(agent)) || []);
  const hosts = new Set([
    ...(cluster.volumes ?? []).flatMap(({ name, host }) => (names.includes(name) ? host : [])),
    ...running.filter(({ volumes }) => volumes).flatMap(hostsOf),
    ...[...new Set(running.flatMap(hostsOf))].slice(0, MAX_QUERIED_AGENTS),
  ]);
  const reused = known.filter(({ host }) => hosts.delete(host));
  return [...reused, ...(await onEach(cluster, [...hosts], STORAGE_QUERY))].flatMap(({ host, stdout }) => {
    const lost = names.flatMap((name) => {
      const cause = LOSSES[readState(stdout, name).state]?.(name);
      return cause === undefined ? [] : faultOf(usersOf(name, active), cause);
    });
    const full = fullFolders(stdout).flatMap((folder) => {
      const name = folder.replace(/.*\//, "");
      const [owner, users] =
        folder === CONTAINERS
          ? [machineName(cluster, host), running.filter((one) => hostsOf(one).includes(host))]
          : [`the volume ${name}`, usersOf(name, running)];
      return users.length === 0 ? [] : faultOf(users, `the disk of ${owner} is full`);
    });
    return [...lost, ...full];
  });
}

function usersOf(volume: string, replicas: readonly ReplicaStatus[]): ReplicaStatus[] {
  return replicas.filter(({ volumes }) => volumes?.some(({ name }) => name === volume));
}

function faultOf(users: readonly ReplicaStatus[], cause: string): string {
  const services = [...new Set(users.map(({ service }) => service))];
  return services.length === 0 ? cause : `${services.join(", ")} cannot work, because ${cause}`;
}

/** Some file systems have no limit on inodes, and report 0 of them. */
function fullFolders(output: string): string[] {
  return [...output.matchAll(/^:disk ((?:\d+ ){5})(\/.*)$/gm)].flatMap(([, numbers = "", folder = ""]) => {
    const [unit = 0, blocks = 0, free = 0, inodes = 0, freeInodes = 0] = numbers.split(" ").map(Number);
    const lacksBytes = unit * free < LEAST_FREE.bytes && percentUsed(blocks - free, free) >= FULL;
    return lacksBytes || (inodes > 0 && freeInodes < LEAST_FREE.inodes) ? folder : [];
  });
}
