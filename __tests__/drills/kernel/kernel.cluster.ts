// Firewall, limits and data must hold on Debian's own kernel. There are always two virtual machines.
import type { LabMachine } from "../../../simulation/lab";
import { describeCluster, lab } from "../harness";
import { buildImages } from "../images/image-layout";
import { runScript } from "../lab-cluster";
import { DRILLS } from "../recovery";
import { onItsCluster, recovery } from "../recovery/drill";
import { killProcess } from "../recovery/recoveries";
import { LATEST_POSTGRES } from "./declared";
import { KernelStack } from "./kernel-stack";
import {
  checkMemory,
  checkProcesses,
  checkSystemMemory,
  checkUsage,
  checkVisibleLimit,
} from "./limit-checks";
import { checkBridges, checkFastPath, checkHostPort, checkIsolation, checkVxlanPort } from "./network-checks";
import { removeBehindAgent, restartDatabase } from "./task-checks";

/** After each fault, the database must have all its rows. */
const fault = (name: string) => DRILLS.filter((drill) => drill.name === name).map(onItsCluster);

// Tasks may restart here: Mesos gives executors 2 seconds to reconnect, which an emulated processor can miss.
const KILLED_AGENT = recovery(
  "agent-mesos-agent-killed",
  "the process of mesos-agent is killed on an agent",
  ({ agents: [agent] }) => killProcess(agent as LabMachine, "mesos-agent"),
);

/**
 * The database's image adds a line to `pg_hba.conf` without a sync, so a power cut in the next 30 seconds locks its clients out.
 * Only that file is synced here: the rows and our own files must survive without help.
 */
async function deploy(stack: KernelStack): Promise<void> {
  await stack.deploy();
  await runScript(stack.agent, 'sync "$(find "$1" -name pg_hba.conf)"', "/var/lib/cdktf-mesos-volumes");
}

describeCluster(
  {
    name: "kernel",
    masters: 1,
    agents: 1,
    machines: lab({
      prepare: async ({ source, print }) => ({
        virtual: true,
        images: await buildImages([LATEST_POSTGRES], source, print),
      }),
    }),
    start: KernelStack.start,
    deploy: { title: "a web program and a database with a volume run behind a route", play: deploy },
    recover: ({ cluster }) => cluster.untilHealthy(),
    destroy: { title: "a destroy leaves the hosts as they were", play: (stack) => stack.destroy() },
  },
  (drill) => {
    drill("fast-path", "packets between the machines pass Open vSwitch", checkFastPath);
    drill("bridges", "udev leaves the address of Weave's bridge alone", checkBridges);
    drill("vxlan-port", "the port of the fast data path takes only IPsec", checkVxlanPort);
    drill("host-port", "a master reaches a task with `hostPorts`", checkHostPort);
    drill("links", "tasks find each other by name, and reach only their links", checkIsolation);
    drill("process-limit", "the number of a task's processes is limited", checkProcesses);
    drill("memory-limit", "a task cannot exceed its memory, also with swap", checkMemory);
    drill("visible-limit", "a task sees its `memoryLimitMiB` in its control group", checkVisibleLimit);
    drill("system-memory", "tasks cannot take the memory of the system and our units", checkSystemMemory);
    drill("task-usage", "the agent reports the processor time and memory of a task", checkUsage);
    drill.each([onItsCluster(KILLED_AGENT), ...fault("weave-restarts")]);
    drill("latest", "a task with the tag `latest` restarts without its registry", restartDatabase, {
      playedElsewhere: "container-latest",
    });
    drill.each([...fault("agent-reboots"), ...fault("all-lose-power")]);
    drill(
      "network-restored",
      "after the power cut, bridges, firewall and links are as before",
      async (stack) => {
        for (const check of [checkBridges, checkVxlanPort, checkIsolation]) await check(stack);
      },
      { after: ["all-lose-power"] },
    );
    drill(
      "late-agent",
      "a removed service does not return with an agent that has missed its removal",
      removeBehindAgent,
      { lasting: true },
    );
  },
);
