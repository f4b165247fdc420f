import type { LabMachine } from "../../../simulation/lab/machine";
import { within } from "../../../simulation/lab/within";
import type { Drill } from "../harness";
import { recovery } from "./drill";
import { bash, connectToHost, type LabCluster, mustSucceed, runScript } from "../lab-cluster";

/**
 * How long a cluster may take to notice that its leader is gone, in seconds: until ZooKeeper's sessions expire, and Linux gives
 * up the connection.
 */
const ELECTION_SEC = 120;

/** Role and unit of each process whose end a machine must survive. */
const PROCESSES = [
  ["master", "mesos-master"],
  ["master", "zookeeper"],
  ["master", "weave"],
  ["agent", "mesos-agent"],
  ["agent", "mesos-dns"],
  ["agent", "mesos-network"],
  ["agent", "weave"],
] as const;

/** Which interface answers ARP first is a matter of chance. */
const WEAVE_RESTARTS = 8;

/** A service without data. */
export const SERVICE = "payment";

/** Kills the process of a task. */
const KILL_TASK = `
grep -lzFx -- "MESOS_EXECUTOR_ID=$1" /proc/[0-9]*/environ 2>/dev/null | cut -d / -f 3 | sort -n | tail -n 1 | xargs kill -KILL`;

/** Cuts a machine off from all others, and connects it again. */
export const CUT = "iptables -I INPUT -i eth0 -j DROP && iptables -I OUTPUT -o eth0 -j DROP";
export const UNCUT = "iptables -D INPUT -i eth0 -j DROP && iptables -D OUTPUT -o eth0 -j DROP";

/** Faults that only the lab plays, from which a cluster of any size recovers. */
export const OF_ANY: readonly Drill<LabCluster>[] = [
  // Those of Mesos itself are among the shared scenarios.
  ...PROCESSES.filter(([role, unit]) => unit !== `mesos-${role}`).map(([role, unit]) =>
    recovery(
      `${role}-${unit}-killed`,
      `the process of ${unit} is killed on ${role === "agent" ? "an agent" : "a master"}`,
      async (cluster) => killProcess(cluster[`${role}s`][0] as LabMachine, unit),
      { playedElsewhere: "processes-killed" },
    ),
  ),
  recovery(
    "processes-killed",
    "the processes of all services are killed on a master and an agent, each as soon as the one before has started again",
    async (cluster) => {
      for (const [role, unit] of PROCESSES) await killProcess(cluster[`${role}s`][0] as LabMachine, unit);
    },
  ),
  recovery(
    "weave-restarts",
    `Weave restarts ${WEAVE_RESTARTS} times, on an agent and a master in turn, and no task restarts`,
    restartWeave,
    { tasksGoOn: true },
  ),
  recovery("agent-loses-power", "an agent loses power and boots again", async ({ agents: [agent] }) =>
    losePower([agent as LabMachine]),
  ),
  recovery(
    "agent-reboots",
    "an agent reboots",
    async ({ agents: [agent] }) => reboot([agent as LabMachine]),
    { playedElsewhere: "container-reboot" },
  ),
  recovery(
    "master-loses-power",
    "a master loses power and boots again",
    async ({ masters: [master] }) => losePower([master as LabMachine]),
    { playedElsewhere: "leader-loses-power" },
  ),
  recovery("all-lose-power", "all machines lose power at once and boot again", ({ all }) => losePower(all)),
  recovery("all-reboot", "all machines reboot at once", ({ all }) => reboot(all)),
];

/** The same for faults from which only a cluster with several masters recovers. */
export const OF_SEVERAL: readonly Drill<LabCluster>[] = [
  recovery(
    "launcher-reboots",
    "a master that has launched a task and no longer leads reboots, and the task goes on",
    async (cluster) => {
      // the leader launches it again
      await killTask(cluster);
      const { master } = await cluster.leading();
      await killProcess(master, "mesos-master");
      await otherLeads(cluster, master);
      await cluster.untilHealthy();
      await cluster.whileTasksGoOn(async () => {
        await reboot([master]);
        await cluster.untilHealthy();
      });
    },
    { masters: 3 },
  ),
  recovery(
    "leader-cut-off",
    "the leading master loses its network: it exits, another takes over and all services are up; then the network is back",
    async (cluster) => {
      const { master } = await cluster.leading();
      const before = await mainProcess(master, "mesos-master");
      await runScript(master, CUT);
      try {
        await cluster.untilServing(master);
        await untilEnded(master, "mesos-master", before);
      } finally {
        await bash(master, UNCUT);
      }
    },
    { masters: 3 },
  ),
  recovery(
    "zookeeper-stops",
    "ZooKeeper stops on the leading master; all services are up; then it starts again",
    async (cluster) => {
      const { master } = await cluster.leading();
      await mustSucceed(master, "systemctl", "stop", "zookeeper");
      await cluster.untilServing();
      await mustSucceed(master, "systemctl", "start", "zookeeper");
    },
    { masters: 3 },
  ),
];

/** The id of a unit's main process, or 0. */
export function mainProcess(machine: LabMachine, unit: string): Promise<string> {
  return mustSucceed(machine, "systemctl", "show", "--property=MainPID", "--value", `${unit}.service`);
}

/** Waits until a unit's process has ended; a new one may have started by then. */
async function untilEnded(machine: LabMachine, unit: string, before: string): Promise<void> {
  await within(ELECTION_SEC, `${unit} on ${machine.address}`, async () => {
    if ((await mainProcess(machine, unit)) === before) throw new Error("it still runs");
  });
}

/** Kills the main process of a unit, and waits for another in its place. */
export async function killProcess(machine: LabMachine, unit: string): Promise<void> {
  const before = await mainProcess(machine, unit);
  if (Number(before) === 0) throw new Error(`${unit} does not run on ${machine.address}`);
  await mustSucceed(machine, "systemctl", "kill", "--signal=SIGKILL", "--kill-whom=main", `${unit}.service`);
  await within(60, `${unit} on ${machine.address}`, async () => {
    const now = await mainProcess(machine, unit);
    if (Number(now) === 0 || now === before) throw new Error("it has not started again");
  });
}

/** After each restart, the two machines forget their neighbours, and must find each other's bridges again. */
async function restartWeave(cluster: LabCluster): Promise<void> {
  const [master, agent] = [(await cluster.leading()).master, cluster.agents[0] as LabMachine];
  for (let round = 0; round < WEAVE_RESTARTS; round++) {
    await mustSucceed(round % 2 === 0 ? agent : master, "systemctl", "restart", "weave.service");
    for (const machine of [master, agent])
      await mustSucceed(machine, "ip", "neighbour", "flush", "dev", "weave");
    await reachesByBridge(master, agent, 5051);
    await reachesByBridge(agent, master, 5050);
    await cluster.untilServing();
    await cluster.checkApplication();
  }
}

/** Machines on AWS reach each other without Weave, and so have no neighbour on it. */
async function reachesByBridge(from: LabMachine, to: LabMachine, port: number): Promise<void> {
  await within(30, `${to.address}:${port}`, () => mustSucceed(from, ...connectToHost(to.address, port, 5)));
  const known = await mustSucceed(from, "ip", "neighbour", "show", to.address, "dev", "weave");
  const bridge = (await mustSucceed(to, "cat", "/sys/class/net/weave/address")).trim();
  if (known !== "" && !known.includes(bridge))
    throw new Error(`${from.address} must send to the bridge ${bridge}, got ${known.trim()}`);
}

/** Kills the launcher of the leading master, and waits until all frameworks have a connection again. */
export async function killLauncher(cluster: LabCluster): Promise<void> {
  await killProcess((await cluster.leading()).master, "mesos-launcher");
  await within(60, "all frameworks", async () => {
    const unheld = (await cluster.leading()).state.frameworks.filter(({ connected }) => !connected);
    if (unheld.length > 0) throw new Error(`no launcher holds ${unheld.map(({ id }) => id).join(", ")}`);
  });
}

/** Kills the process of a service's task, and waits for another in its place. */
export async function killTask(cluster: LabCluster, service = SERVICE): Promise<void> {
  const { machine, id } = await cluster.taskOf(service);
  const before = new Set((await cluster.tasks()).map(({ framework }) => framework));
  await killMainProcess(machine, id);
  await within(60, service, async () => {
    if (!(await cluster.tasks()).some(({ name, framework }) => name === service && !before.has(framework)))
      throw new Error("it has not started again");
  });
}

/** Kills the process of the task with this id. */
export async function killMainProcess(agent: LabMachine, task: string): Promise<void> {
  // the pipe ends with grep's complaints about processes that are gone
  await bash(agent, KILL_TASK, task);
}

async function losePower(machines: readonly LabMachine[]): Promise<void> {
  await Promise.all(machines.map((machine) => machine.pullPlug()));
  await Promise.all(machines.map((machine) => machine.switchOn()));
}

/** Reboots machines, and waits until they run again. */
export async function reboot(machines: readonly LabMachine[]): Promise<void> {
  const before = machines.map(({ bootId }) => bootId);
  await Promise.all(machines.map((machine) => machine.run(["systemctl", "reboot"])));
  // systemd waits 90 seconds for a task that ignores SIGTERM, as the writer of the drills with volumes does
  await within(180, "reboot", async () => {
    const waiting = machines.filter(({ bootId }, index) => [undefined, before[index]].includes(bootId));
    if (waiting.length > 0)
      throw new Error(`${waiting.map(({ address }) => address).join(", ")} not up again`);
  });
}

async function otherLeads(cluster: LabCluster, { id, address }: LabMachine): Promise<void> {
  await within(ELECTION_SEC, "election", async () => {
    if ((await cluster.leading()).master.id === id) throw new Error(`${address} still leads`);
  });
}

/** A master that does not lead. */
export async function follower(cluster: LabCluster): Promise<LabMachine> {
  const { master } = await cluster.leading();
  return cluster.masters.find(({ id }) => id !== master.id) as LabMachine;
}
