import type { LabMachine } from "../../../tools/simulation/lab";
import { DRILLS } from "../recovery";
import { recovery } from "../recovery/drill";
import { killProcess } from "../recovery/recoveries";
import { playDrills } from "../recovery/play";
import { changedSince, footprints } from "../hosts/footprint";
import { buildImages } from "../images/image-layout";
import { chosen, type Listed, type Part, playInLab, type Run, type RunOptions } from "../part";
import { LATEST_POSTGRES } from "./declared";
import { KernelStack } from "./kernel-stack";
import { checkMemory, checkProcesses } from "./limit-checks";
import { checkBridges, checkFastPath, checkHostPort, checkIsolation, checkVxlanPort } from "./network-checks";
import { removeBehindAgent, restartDatabase } from "./task-checks";

/** A check that needs a kernel of the machine's own. */
interface KernelCheck extends Listed {
  /** @throws Error with what it has seen, if that is wrong */
  readonly play: (stack: KernelStack) => Promise<void>;
}

const CHECKS: readonly KernelCheck[] = [
  { name: "fast-path", title: "packets between the machines pass Open vSwitch", play: checkFastPath },
  { name: "bridges", title: "udev leaves the address of Weave's bridge alone", play: checkBridges },
  { name: "vxlan-port", title: "the port of the fast data path takes only IPsec", play: checkVxlanPort },
  { name: "host-port", title: "a master reaches a task with `hostPorts`", play: checkHostPort },
  { name: "links", title: "tasks find each other by name, and reach only their links", play: checkIsolation },
  { name: "process-limit", title: "the number of a task's processes is limited", play: checkProcesses },
  { name: "memory-limit", title: "a task cannot exceed its memory, also with swap", play: checkMemory },
  {
    name: "latest",
    title: "a task with the tag `latest` restarts without its registry",
    play: restartDatabase,
  },
];

/** It comes last, because the others need all services. */
const REMOVAL: KernelCheck = {
  name: "late-agent",
  title: "a removed service does not return with an agent that has missed its removal",
  play: removeBehindAgent,
};

/** Tasks may restart here: Mesos gives executors 2 seconds to reconnect, which an emulated processor can miss. */
const AGENT_KILLED = recovery(
  "agent-mesos-agent-killed",
  "the process of mesos-agent is killed on an agent",
  ({ agents: [agent] }) => killProcess(agent as LabMachine, "mesos-agent"),
);

/** The cluster's drills that are played here. After each, the database must have all its rows. */
const FAULTS = [
  AGENT_KILLED,
  ...DRILLS.filter(({ name }) => ["weave-restarts", "agent-reboots", "all-lose-power"].includes(name)),
];

/** A small application on two virtual machines, whatever numbers of machines the run names. */
export const REAL_KERNEL: Part = { drills: [...CHECKS, ...FAULTS, REMOVAL], play };

async function play(options: RunOptions): Promise<Run> {
  const images = await buildImages([LATEST_POSTGRES], options.source, options.print);
  return playInLab({ ...options, images, virtual: true }, async (place) => {
    const { interrupt, step, keepLogsOfFailure } = place;
    const stack = await KernelStack.start(place);
    const before = await footprints(stack.hosts);
    const playChecks = async (checks: readonly KernelCheck[]): Promise<void> => {
      for (const { title, play } of chosen(checks, options))
        if (!interrupt.happened) await step(title, () => play(stack));
    };
    if (await step("a web program and a database with a volume run behind a route", () => stack.deploy())) {
      await playChecks(CHECKS);
      await playDrills(chosen(FAULTS, options), stack.cluster, place);
      if (options.only === undefined && !interrupt.happened)
        await step("bridges, firewall and links are as before", async () => {
          for (const check of [checkBridges, checkVxlanPort, checkIsolation]) await check(stack);
        });
      await playChecks([REMOVAL]);
    }
    await keepLogsOfFailure();
    await step("a destroy leaves the hosts as they were", async () => {
      await stack.destroy();
      await changedSince(stack.hosts, before);
    });
  });
}
