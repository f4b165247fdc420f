// Plain machines in two networks, one of them behind a router, become a cluster, and are as they were after a destroy.
import type { Lab } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { changeContext } from "../edit-project";
import { describeCluster, lab, type RunOptions } from "../harness";
import { LabCluster, runScript } from "../lab-cluster";
import { DRILLS, ONLY_ON_AWS } from "../recovery";
import { CHECKS } from "../recovery/checks";
import { onItsCluster } from "../recovery/drill";
import { bootHosts, hostsContext, type PlainHost } from "./boot-hosts";
import { changedSince, type Footprints, footprints, takeAddresses } from "./footprint";
import { checkMonitoringPage } from "./monitoring-page";
import { declareWriter, deleteKept, VOLUME_AGENT_HANGS, VOLUME_RESTART, writtenLines } from "./volume-drills";

/** The drills of `recovery` for which the gate has time. */
const IN_GATE = [
  ...CHECKS.map(({ name }) => name),
  "kept-logs",
  "launcher-killed",
  "task-killed",
  "processes-killed",
  "all-lose-power",
];

/** With fewer, the shop has no room once one of them has left. */
const ENOUGH_AGENTS = 3;

interface HostedShop {
  readonly options: RunOptions;
  readonly project: SimulatedProject<Lab>;
  readonly cluster: LabCluster;
  readonly hosts: readonly PlainHost[];
  /** The agent behind the router, which has the volumes. */
  readonly holder: PlainHost;
  /** The agent that leaves the list, and then becomes a master. */
  readonly leaver: PlainHost;
  readonly before: Footprints;
  /** Lines of the writer that its volume must keep. */
  lines?: readonly string[];
}

describeCluster(
  {
    name: "hosts",
    masters: 1,
    agents: ENOUGH_AGENTS,
    machines: lab({ system: "debian-13" }),
    keptEmpty: true,
    start,
    deploy: { title: "hosts in two networks become a cluster with all of Sock Shop", play: deploy },
    recover: ({ cluster }) => cluster.untilHealthy(),
    destroy: {
      title: "a destroy leaves every file and package of the hosts as it was, and all data of a volume",
      play: destroy,
    },
  },
  (drill) => {
    drill("boot-order", "systemd finds an order for all services of each host", bootsInOrder);
    drill(
      "monitoring-page",
      "the monitoring page shows orders, and within a minute that a database was stopped",
      ({ project, cluster, options }) => checkMonitoringPage(project, cluster, options),
    );
    drill("volume-written", "a task writes to its volume", rememberLines);
    const shared = DRILLS.filter((one) => !ONLY_ON_AWS.includes(one)).map((one) => ({
      ...one,
      playedElsewhere: one.playedElsewhere || !IN_GATE.includes(one.name),
    }));
    const hang = { ...VOLUME_AGENT_HANGS, playedElsewhere: "disks-agent-hangs" };
    drill.each([VOLUME_RESTART, hang, ...shared].map(onItsCluster));
    drill("host-leaves", "an agent that leaves the list is as it was, and the shop goes on", removeAgent, {
      agents: ENOUGH_AGENTS,
      lasting: true,
    });
    drill(
      "host-replaces-master",
      "that host takes the place of a master that does not come back",
      replaceMaster,
      {
        after: ["host-leaves"],
        agents: ENOUGH_AGENTS,
        lasting: true,
      },
    );
  },
);

async function start(place: LabPlace, options: RunOptions): Promise<HostedShop> {
  const hosts = await bootHosts(place.lab, options);
  const project = await place.startProject({ context: { hosts: hostsContext(hosts) } });
  const cluster = new LabCluster(place.lab);
  cluster.project = project;
  const holder = hosts.at(-1) as PlainHost;
  const leaver = hosts.find(({ role }) => role === "agent") as PlainHost;
  return { options, project, cluster, hosts, holder, leaver, before: await footprints(hosts) };
}

async function deploy({ project, cluster, hosts, holder }: HostedShop): Promise<void> {
  changeContext(project, { clusterMetrics: true, labWriter: { host: holder.host, version: "1" } });
  declareWriter(project);
  await cdktf(project, ["deploy", ...BOTH_STACKS]);
  await takeAddresses(hosts);
  await cluster.remember();
}

/** To break a cycle, systemd leaves out services, which differ from boot to boot. */
async function bootsInOrder({ hosts }: HostedShop): Promise<void> {
  const script = "systemd-analyze verify --generators=yes --man=no default.target 2>&1 || true";
  for (const { machine } of hosts)
    expect(await runScript(machine, script)).not.toMatch(/ordering cycle|Found dependency/);
}

async function rememberLines(shop: HostedShop): Promise<void> {
  shop.lines = await writtenLines(shop.holder.machine, shop.lines);
  expect(shop.lines).not.toEqual([]);
}

/** The same deploy also updates the task with volumes. */
async function removeAgent({ project, cluster, hosts, holder, leaver, before }: HostedShop): Promise<void> {
  const others = hosts.filter((host) => host !== leaver);
  changeContext(project, { hosts: hostsContext(others), labWriter: { host: holder.host, version: "2" } });
  await cdktf(project, ["deploy", ...BOTH_STACKS], cluster.deployEnv);
  await changedSince([leaver], before);
  const last = (await writtenLines(holder.machine)).at(-1);
  if (last?.split(" ")[1] !== "2") throw new Error(`version 2 of the writer must write, got "${last}"`);
}

async function replaceMaster({ project, cluster, hosts, leaver }: HostedShop): Promise<void> {
  const [gone, ...rest] = hosts.filter((host) => host !== leaver) as [PlainHost, ...PlainHost[]];
  await gone.machine.pullPlug();
  const context = hostsContext([{ ...leaver, role: "master" }, ...rest]);
  changeContext(project, { hosts: { ...context, gone: [gone.host] } });
  await cdktf(project, ["deploy", ...BOTH_STACKS], cluster.deployEnv);
}

async function destroy(shop: HostedShop): Promise<void> {
  const { project, hosts, holder, before } = shop;
  await rememberLines(shop);
  const output = await cdktf(project, ["destroy", ...BOTH_STACKS, SKIP_SYNTH]);
  await writtenLines(holder.machine, shop.lines);
  await deleteKept(holder.machine, output);
  const running = hosts.filter(({ machine }) => machine.running);
  await changedSince(running, before);
}
