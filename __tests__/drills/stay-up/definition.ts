import type { ClusterDefinition, Drill } from "../harness";
import { rehearsal, type RehearsalPlace } from "../harness/rehearsal";
import { AGENTS, type Changes, StayUpCluster } from "./stay-up-cluster";

/** A simulated cluster with the launcher. After each drill, all must be as declared, and no replica may have run twice. */
export function stayUp(
  name: string,
  masters: number,
  changes: Changes = {},
): ClusterDefinition<RehearsalPlace, StayUpCluster> {
  const failOver = { electionSec: 1, reregisterSec: changes.reregisterSec ?? 2, reregisterTimeoutSec: 15 };
  return {
    name,
    masters,
    agents: AGENTS,
    machines: rehearsal({
      agents: AGENTS,
      resources: "cpus:2;mem:4096;ports:[80-80,31000-32000]",
      messageDelaySec: 0.02,
      timeouts: { agentTimeoutSec: 3, failOver },
    }),
    start: (place) => StayUpCluster.start(place, changes),
    check: async (cluster) => {
      await cluster.converges();
      cluster.livedOnce();
    },
    recover: () => Promise.reject(new Error("a simulated cluster is quicker to replace than to repair")),
  };
}

/** Makes a drill begin without the services and faults of earlier ones. */
export function onEmptyCluster(drill: Drill<StayUpCluster>): Drill<StayUpCluster> {
  return { ...drill, play: (cluster, report) => cluster.reset().then(() => drill.play(cluster, report)) };
}
