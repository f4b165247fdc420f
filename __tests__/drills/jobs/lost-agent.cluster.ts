// A new leader waits ten minutes for a lost agent, so this drill has a small cluster to itself.
import { describeCluster } from "../harness";
import { loseAgentAndLeader } from "./failure-events";
import { JOB_CLUSTER } from "./job-cluster";

describeCluster({ ...JOB_CLUSTER, name: "lost-agent", masters: 1, agents: 2 }, (drill) =>
  drill(
    "job-agent-lost",
    "the leader and an agent lose power together before the time of a run",
    loseAgentAndLeader,
  ),
);
