import type { LabPlace } from "../../../simulation/lab/run-lab";
import { lab } from "../harness";
import type { ClusterDefinition, ClusterSize } from "../harness/drill";
import { deployFirst } from "./deploy-events";
import { JobStack } from "./job-stack";

export const JOB_CLUSTER: Omit<ClusterDefinition<LabPlace, JobStack>, "name" | keyof ClusterSize> = {
  machines: lab({ onlyContainers: true }),
  start: JobStack.boot,
  deploy: { title: "a new cluster runs a migration, and then its service", play: deployFirst },
  check: (stack) => stack.untilHealthy().then(() => stack.countAgain()),
  recover: (stack) => stack.recover(),
  destroy: { title: "a destroy leaves the hosts as they were", play: (stack) => stack.destroy() },
};
