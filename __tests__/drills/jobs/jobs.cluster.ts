// Jobs on hosts of your own, whose runs are counted on the agents while commands, masters and agents fail.
import { describeCluster, lab } from "../harness";
import { DEPLOY_EVENTS, deployFirst } from "./deploy-events";
import { FAILURE_EVENTS } from "./failure-events";
import { JobStack } from "./job-stack";
import { RUN_EVENTS } from "./run-events";

describeCluster(
  {
    name: "jobs",
    masters: 3,
    agents: 2,
    machines: lab({ onlyContainers: true }),
    prefersRealPrograms: true,
    start: JobStack.boot,
    deploy: { title: "a new cluster runs a migration, and then its service", play: deployFirst },
    check: (stack) => stack.untilHealthy().then(() => stack.countAgain()),
    recover: (stack) => stack.recover(),
    destroy: { title: "a destroy leaves the hosts as they were", play: (stack) => stack.destroy() },
  },
  (drill) => {
    drill.each(DEPLOY_EVENTS.map((event) => ({ ...event, lane: "deploys" })));
    drill.each(RUN_EVENTS.map((event) => ({ ...event, lane: event.name })));
    drill.each(FAILURE_EVENTS);
  },
);
