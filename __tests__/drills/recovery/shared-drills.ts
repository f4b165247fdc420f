import type { LabMachine } from "../../../simulation/lab/machine";
import type { LabCluster } from "../lab-cluster";
import { SCENARIOS } from "../scenarios";
import type { Testbed } from "../scenarios/scenario";
import { drainAgent } from "./agent-drained";
import type { Drill } from "../harness";
import { recovery } from "./drill";
import { updateWithout } from "./missed-update";
import { follower, killLauncher, killProcess, killTask, reboot } from "./recoveries";

/** The scenarios that rehearsals play too, as drills. */
export const SHARED_DRILLS: readonly Drill<LabCluster>[] = SCENARIOS.map(
  ({ name, title, play, masters: [masters], tasksGoOn, provenIn }) =>
    recovery(name, title, (cluster) => play(testbed(cluster)), {
      masters,
      tasksGoOn,
      playedElsewhere: provenIn === "rehearsal",
    }),
);

function testbed(cluster: LabCluster): Testbed<LabMachine> {
  return {
    master: async () => cluster.masters[0] as LabMachine,
    leader: async () => (await cluster.leading()).master,
    follower: () => follower(cluster),
    agent: async () => cluster.agents[0] as LabMachine,
    powerOff: (machine) => machine.pullPlug(),
    powerOn: (machine) => machine.switchOn(),
    reboot: (machine) => reboot([machine]),
    killMesos: (machine, role) => killProcess(machine, `mesos-${role}`),
    killLauncher: () => killLauncher(cluster),
    crashTask: () => killTask(cluster),
    drain: (agent) => drainAgent(cluster, agent),
    updateWithout: (master, bringBack) => updateWithout(cluster, master, bringBack),
    untilServing: () => cluster.untilServing(),
    whileTasksGoOn: (act) => cluster.whileTasksGoOn(act),
  };
}
