import { instanceSize } from "../../machine/instance-type";

/** Memory that a master needs without tasks, in MiB: 400 are left to the system, and the rest is for ZooKeeper, Mesos and the launcher. */
const BASE_MIB = 900;

/** Memory for each task in `mesos-master` and the launcher. */
const TASK_MIB = 0.25;

/** A deploy has a Node process and a session on the master for each service that it waits for, and the README recommends 40 at once. */
const PROVISIONER_MIB = 15;
const PROVISIONERS = 40;

/**
 * Three launchers and the leading master need about a fifth of a processor for 1,000 tasks. That is half of what a `t3.small` or
 * `t3.medium` may use all the time; the rest is for deploys. Beyond 2,500, one thread takes too long for each copy of the leader's state.
 */
const MOST_BURSTABLE = 1000;
const MOST = 2500;

/** Number of tasks that a master can hold. An unknown type counts as the largest. */
export function mostTasksOf(masterType = ""): number {
  const spareMiB = (instanceSize(masterType)?.memoryMiB ?? Infinity) - BASE_MIB;
  const byMemory = Math.max(
    spareMiB / (PROVISIONER_MIB + TASK_MIB),
    (spareMiB - PROVISIONERS * PROVISIONER_MIB) / TASK_MIB,
    0,
  );
  return Math.floor(Math.min(byMemory, /^t\d/.test(masterType) ? MOST_BURSTABLE : MOST));
}

/** A warning if the masters cannot hold this many tasks. */
export function masterLoadWarning(tasks: number, masterType?: string): string | undefined {
  const most = mostTasksOf(masterType);
  if (tasks <= most) return undefined;
  const [master, fix] =
    tasks > MOST
      ? [`no master can hold more than ${MOST}`, "spread them over several clusters"]
      : [
          `a master of the type ${JSON.stringify(masterType)} can hold ${most}`,
          "use a larger 'masterType', such as \"m7i.large\"",
        ];
  return `the cluster has ${tasks} tasks, counting each replica and each job, but ${master}; ${fix}`;
}
