import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import { SOCK_SHOP_SERVICES } from "../../../lib/sock-shop/services";
import type { LabMachine } from "../../../simulation/lab/machine";
import { changedLines } from "../changed-lines";
import type { MesosTaskState } from "../cluster-state";
import type { Drill } from "../harness";
import {
  bash,
  connectCommand,
  inContainer,
  type LabCluster,
  mustSucceed,
  type PlacedTask,
  runScript,
} from "../lab-cluster";
import { listensAsDocumented } from "./listeners";
import { refusesOthers } from "./access-rules";
import { acceptsOnlyKeys, installsUpdates, hidesMetadata } from "./hardening";

const CURL_SETTINGS = "/etc/cdktf-mesos/secrets/curl";

/** Ports and paths of masters that must not answer without a password. */
const CLOSED = ["5050/state", "5050/api/v1", "5050/teardown", "5050/master/flags"];

/**
 * Prints checksums of files and start times of services, which a second run of the boot command must not change. Running services
 * write the launcher's events and the router's tables at any time: the router does so at least once a minute.
 */
const FOOTPRINT = `
find /etc /opt/cdktf-mesos /var/lib/cdktf-mesos -xdev -type f ! -path '/var/lib/cdktf-mesos/verdict.json' \\
  ! -path '/opt/cdktf-mesos/launcher/events/*' ! -path '/var/lib/cdktf-mesos/router/tables/*' -exec sha256sum {} +
for unit in weave zookeeper mesos-master mesos-dns mesos-agent; do
  systemctl show --property=Id,ExecMainStartTimestampMonotonic "$unit" | paste -s
done`;

/** Checks of a running cluster. */
export const CHECKS: readonly Drill<LabCluster>[] = [
  check(
    "traffic",
    "tasks of the shop reach those on other machines that they link to, by their names",
    async (cluster) => {
      const tasks = await cluster.tasks();
      const pairs = tasks.flatMap((from) => tasks.map((to) => [from, to] as const));
      const across = pairs.filter(([from, to]) => from.machine !== to.machine && linksTo(from, to));
      if (across.length === 0) throw new Error("linked tasks must run on two machines, got one");
      for (const [from, to] of firstOfEach(across)) await connects(from, to);
    },
  ),
  check("unknown-name", "an unknown name is not found inside a container", async (cluster) => {
    const [task] = await cluster.tasks();
    const { code } = await inside(task as PlacedTask, "getent", "ahostsv4", `nobody.${TASK_DOMAIN}`);
    if (code !== 2) throw new Error(`getent must end with 2, got ${code}`);
  }),
  check("no-password", "no master answers without a password", async ({ masters }) => {
    for (const { address } of masters)
      for (const where of CLOSED) {
        const ask = 'curl -s -o /dev/null -w "%{http_code}" -X POST -d x --config <(grep -v ^user "$2") "$1"';
        const { stdout } = await bash(masters[0] as LabMachine, ask, `${address}:${where}`, CURL_SETTINGS);
        if (stdout !== "401") throw new Error(`${address}:${where} must answer 401, got ${stdout}`);
      }
  }),
  check(
    "may-not",
    "only the launcher can run tasks, end them and remove agents, and an unknown agent is refused",
    (cluster) => cluster.whileTasksGoOn(() => refusesOthers(cluster)),
  ),
  check(
    "boot-again",
    "the boot command runs again on every machine, and changes nothing",
    async ({ all }) => {
      for (const machine of all) {
        const before = await runScript(machine, FOOTPRINT);
        await mustSucceed(machine, "/opt/cdktf-mesos/bin/boot-node");
        const after = await runScript(machine, FOOTPRINT);
        const changed = changedLines(before.split("\n"), after.split("\n"));
        if (changed.length > 0)
          throw new Error(`${machine.address} must be as it was, got:\n${changed.join("\n")}`);
      }
    },
  ),
];

/** Checks of settings that only machines on AWS have. A host of your own keeps its logins, updates and ports. */
export const AWS_CHECKS: readonly Drill<LabCluster>[] = [
  check("listeners", "each machine listens on exactly the ports in the docs", listensAsDocumented),
  check("logins", "SSH accepts only keys", acceptsOnlyKeys),
  check("metadata", "a machine reaches the metadata service, and its containers do not", hidesMetadata),
  check("updates", "security updates are installed automatically, without a reboot", installsUpdates),
];

function check(name: string, title: string, play: Drill<LabCluster>["play"]): Drill<LabCluster> {
  return { name, title, play };
}

function portOf({ health_check: check }: MesosTaskState): number | undefined {
  return check?.http?.port ?? check?.tcp?.port;
}

/** Protection drops all other connections, which the part `isolation` checks. */
function linksTo(from: PlacedTask, to: PlacedTask): boolean {
  const links = SOCK_SHOP_SERVICES.find(({ name }) => name === from.name)?.links ?? [];
  return links.some(({ taskName, port }) => taskName === to.name && port === portOf(to));
}

/** One pair for each listening task and each other machine. */
function firstOfEach(pairs: readonly (readonly [PlacedTask, PlacedTask])[]) {
  return [...new Map(pairs.map((pair) => [`${pair[0].machine.id} ${pair[1].name}`, pair])).values()];
}

async function connects(from: PlacedTask, to: PlacedTask): Promise<void> {
  const { code, stderr } = await inside(from, ...connectCommand(to.name, portOf(to)));
  if (code !== 0)
    throw new Error(`${from.id} must reach ${to.name}:${portOf(to)}, got exit code ${code}: ${stderr}`);
}

function inside({ machine, id }: PlacedTask, ...command: string[]) {
  return inContainer(machine, id, ...command);
}
