import * as fs from "node:fs";
import { attempt } from "../../../lib/contracts/attempt";
import { childrenOf, descendantsOf, leadsSession } from "../../aws/account/process-family";
import type { Argv } from "../../mesos/task/task-command";

/** Whether the process that stands in for the executor has started its child. Mesos makes no check before that. */
export function hasForked(executor: number | undefined): boolean {
  return executor !== undefined && childrenOf(executor).some(leadsSession);
}

/**
 * The command that enters the place where Mesos' executor runs a health check: the mounts of its child, as root with all capabilities. If
 * that child is not in the container, the check runs on the agent's files.
 *
 * @param executor host id of the process that stands in for the executor; it is the child itself if `hasOwnPids` is false
 * @param hasOwnPids whether the container has process ids of its own
 * @see https://github.com/apache/mesos/blob/1.11.0/src/checks/checker_process.cpp
 */
export function checkEntrance(executor: number, hasOwnPids = true): Argv {
  const [child = executor] = hasOwnPids ? childrenOf(executor) : [];
  // The real Mesos moves all processes with the task's mounts to its root. The simulated one only moves the task.
  const moved = descendantsOf([executor]).find(
    (pid) =>
      linkOf(pid, "ns/mnt") === linkOf(child, "ns/mnt") &&
      ![undefined, linkOf(executor, "root")].includes(linkOf(pid, "root")),
  );
  const target = `/proc/${moved ?? child}`;
  const files = [`--mount=${target}/ns/mnt`, `--root=${target}/root`, `--wd=${target}/root`];
  return ["nsenter", `--pid=/proc/${executor}/ns/pid`, ...files];
}

function linkOf(pid: number, name: string): string | undefined {
  return attempt(() => fs.readlinkSync(`/proc/${pid}/${name}`));
}
