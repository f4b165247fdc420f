import type { Lab } from "../../../tools/simulation/lab";
import { howToReach } from "../../../tools/simulation/lab/keep-instructions";
import { inLab } from "../../../tools/simulation/lab/run-lab";
import { SKIP_SYNTH } from "../../../tools/simulation/project/narrated-run";
import { SimulatedProject } from "../../../tools/simulation/project/simulated-project";
import { plural } from "../../../tools/terminal/plural";
import { DRILLS } from "../recovery";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { changeContext } from "../edit-project";
import { bootHosts, hostsContext, type PlainHost } from "./boot-hosts";
import { changedSince, type Footprints, footprints, takeAddresses } from "./footprint";
import { LabCluster, runScript } from "../lab-cluster";
import { checkMonitoringPage } from "./monitoring-page";
import type { Step } from "../outcome";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { playDrills } from "../recovery/play";
import { declareWriter, deleteKept, VOLUME_DRILLS, writtenLines } from "./volume-drills";

const STACKS = ["mesos", "sock-shop"];

/** The drills with volumes, and all others that are not about AWS. */
export const HOST_DRILLS = [...VOLUME_DRILLS, ...DRILLS.filter(({ onlyOnAws }) => !onlyOnAws)];

/** With fewer, the shop has no room once one of them has left. */
const ENOUGH_AGENTS = 3;

/** The same drills on machines that were there before, in two networks, one of them behind a router. */
export const OWN_HOSTS: Part = { drills: HOST_DRILLS, play };

/** Boots plain machines, and leaves them up until an interrupt, for a deploy by hand. */
export function keepHosts(options: Omit<RunOptions, "only">): Promise<boolean> {
  const { print } = options;
  return inLab(options, async ({ lab, directory, interrupt, startProject }) => {
    const hosts = await bootHosts(lab, options);
    const project = await startProject({ context: { hosts: hostsContext(hosts) } });
    print(`The plain machines are ${hosts.map(({ host, role }) => `${host} (${role})`).join(", ")}.`);
    howToReach({ project, directory, stacks: STACKS, settings: {} }).forEach(print);
    await interrupt.wait();
    return true;
  });
}

function play(options: RunOptions): Promise<Run> {
  const { masters, agents } = options;
  return playInLab(options, async ({ lab, interrupt, startProject, step, keepLogsOfFailure }) => {
    const hosts = await bootHosts(lab, options);
    // the agent behind the router, which stays in the list
    const holder = hosts.at(-1) as PlainHost;
    const labWriter = { host: holder.host, version: "1" };
    const project = await startProject({
      context: { hosts: hostsContext(hosts), clusterMetrics: true, labWriter },
    });
    declareWriter(project);
    const before = await footprints(hosts);
    let lines: string[] = [];
    const title = `${plural(masters, "master")} and ${plural(agents, "agent")} in two networks become a cluster with all of Sock Shop`;
    if (await step(title, () => cdktf(project, ["deploy", ...BOTH_STACKS]))) {
      await takeAddresses(hosts);
      const cluster = new LabCluster(lab);
      cluster.project = project;
      await cluster.remember();
      await step("systemd finds an order for all services of each host", () => bootsInOrder(hosts));
      await step("the monitoring page shows orders, and within a minute that a database was stopped", () =>
        checkMonitoringPage(project, cluster, options),
      );
      await step("a task writes to its volume", async () => (lines = await writtenLines(holder.machine)));
      await playDrills(chosen(HOST_DRILLS, options), cluster, { step, interrupt });
      if (agents >= ENOUGH_AGENTS)
        await changeHosts(project, hosts, { before, env: cluster.deployEnv }, step);
    }
    await keepLogsOfFailure();
    await step(
      "a destroy leaves every file and package of the hosts as it was, and all data of a volume",
      async () => {
        const output = await cdktf(project, ["destroy", ...BOTH_STACKS, SKIP_SYNTH]);
        await writtenLines(holder.machine, lines);
        await deleteKept(holder.machine, output);
        const here = hosts.filter(({ machine }) => machine.running);
        await changedSince(here, before);
      },
    );
  });
}

/** Removes an agent, and makes it the master. The first deploy also updates the task with volumes. */
async function changeHosts(
  project: SimulatedProject<Lab>,
  hosts: readonly PlainHost[],
  { before, env }: { readonly before: Footprints; readonly env: LabCluster["deployEnv"] },
  step: Step,
): Promise<void> {
  const left = hosts.filter(({ role }) => role === "agent")[0] as PlainHost;
  const others = hosts.filter((host) => host !== left);
  const holder = hosts.at(-1) as PlainHost;
  await step("an agent that leaves the list is as it was, and the shop goes on", async () => {
    changeContext(project, { hosts: hostsContext(others), labWriter: { host: holder.host, version: "2" } });
    await cdktf(project, ["deploy", ...BOTH_STACKS], env);
    await changedSince([left], before);
    const last = (await writtenLines(holder.machine)).at(-1);
    if (last?.split(" ")[1] !== "2") throw new Error(`version 2 of the writer must write, got "${last}"`);
  });
  await step("it takes the place of a master that does not come back", async () => {
    const [gone, ...rest] = others as [PlainHost, ...PlainHost[]];
    await gone.machine.pullPlug();
    const context = hostsContext([{ ...left, role: "master" }, ...rest]);
    changeContext(project, { hosts: { ...context, gone: [gone.host] } });
    await cdktf(project, ["deploy", ...BOTH_STACKS], env);
  });
}

/** To break a cycle, systemd leaves out services, which differ from boot to boot. */
async function bootsInOrder(hosts: readonly PlainHost[]): Promise<void> {
  for (const { host, machine } of hosts) {
    const script = "systemd-analyze verify --generators=yes --man=no default.target 2>&1 || true";
    const said = await runScript(machine, script);
    const cycle = said.split("\n").filter((line) => /ordering cycle|Found dependency/.test(line));
    if (cycle.length > 0) throw new Error(`${host}: ${cycle.join("; ")}`);
  }
}
