/** A check that the user did not write must end no task: one that does not listen yet may be migrating its data. */
import type { Task } from "../../runtime/model/view";
import type { Wanted } from "../model/declared";

/** Seconds after which a start counts as slow. A version that only crashes seldom runs for so long. */
export const SLOW_SEC = 10;

/** Whether a task has the wanted version of its replica, and has been running for some seconds. */
export function hasRunFor(task: Task, wanted: readonly Wanted[], now: number, seconds: number): boolean {
  return (
    task.state === "TASK_RUNNING" &&
    !task.isFill &&
    Math.max(now - task.startedAt, 0) >= seconds &&
    wanted.some(({ replica, hash }) => replica === task.replica && hash === task.hash)
  );
}

/** Such a task that has not passed its image's check, and has a writable volume. It may have got requests, so the old version must not return. */
export function unhealthyWriter(
  tasks: readonly Task[],
  wanted: readonly Wanted[],
  now: number,
  seconds = 0,
): Task | undefined {
  return tasks.find((task) => task.imageCheck?.mayHaveWritten && hasRunFor(task, wanted, now, seconds));
}

/** The message for a task that has not passed its image's check, with the fix. */
export function imageCheckText({ replica, imageCheck }: Task): string {
  const output = imageCheck?.output ? `: ${imageCheck.output}` : "";
  return `${replica} has not passed its image's HEALTHCHECK${output}; if that check is wrong, write a 'healthcheck', or one with 'disable: true'`;
}

/** Such a task that fails only our own check of its port. */
export function slowStarter(
  tasks: readonly Task[],
  wanted: readonly Wanted[],
  now: number,
  seconds = 0,
): Task | undefined {
  return tasks.find((task) => task.closedPort !== undefined && hasRunFor(task, wanted, now, seconds));
}
