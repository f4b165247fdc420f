/**
 * The id of a task, such as `carts-1-20261125041500`, in its parts. The run of a job has the same form, `JOB-TRY-TIME`, and the task
 * that fills the volumes of another one has `fill` before the last part.
 */
export interface TaskId {
  readonly id: string;
  /** The name of the service or the job. */
  readonly service: string;
  /** Such as `carts-1`. */
  readonly replica: string;
  /** The number of the replica, or the try of a run. */
  readonly number: number;
  /** The time of the deploy that changed the definition, or the time at which a run was due: UTC, as in 20261125041500. */
  readonly generation: number;
  readonly isFill: boolean;
}

/** Undefined for the id of a task that is not ours. */
export function parseTaskId(id: string): TaskId | undefined {
  const match = /^(([a-z][a-z0-9-]*)-(\d+))(-fill)?-(\d{14})$/.exec(id);
  if (match === null) return undefined;
  const [, replica = "", service = "", number, fill, generation] = match;
  return {
    id,
    service,
    replica,
    number: Number(number),
    generation: Number(generation),
    isFill: fill !== undefined,
  };
}

/** The id of the task that fills the volumes of another one. */
export function fillId({ id, replica }: TaskId): string {
  return `${replica}-fill${id.slice(replica.length)}`;
}

/** Names of services, replicas and tasks are also file names and DNS labels. */
export function isName(text: string): boolean {
  return /^[a-z]([a-z0-9-]*[a-z0-9])?$/.test(text);
}

/** A generation as seconds since 1970. */
export function secondsOf(generation: number): number {
  const part = (from: number, to: number): number => Number(String(generation).slice(from, to));
  return Date.UTC(part(0, 4), part(4, 6) - 1, part(6, 8), part(8, 10), part(10, 12), part(12, 14)) / 1000;
}
