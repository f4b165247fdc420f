// Jobs on hosts of your own, whose runs are counted on the agents while commands, masters and agents fail.
import { describeCluster } from "../harness";
import { DEPLOY_EVENTS } from "./deploy-events";
import { FAILURE_EVENTS } from "./failure-events";
import { JOB_CLUSTER } from "./job-cluster";
import { RUN_EVENTS } from "./run-events";

describeCluster({ ...JOB_CLUSTER, name: "jobs", masters: 3, agents: 2 }, (drill) => {
  drill.each(DEPLOY_EVENTS.map((event) => ({ ...event, lane: "deploys" })));
  drill.each(RUN_EVENTS.map((event) => ({ ...event, lane: event.name })));
  drill.each(FAILURE_EVENTS);
});
