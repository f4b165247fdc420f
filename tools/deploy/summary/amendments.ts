/** Reads the additions to definitions that restart no task, from `lib/mesos/workloads/task-definitions/amendments.ts`. */
import type { TaskInfo } from "../../../lib/contracts/definition-format";
import { type Change, uploadOf } from "./changes";
import { parsed, withValues } from "./definitions";

/** The parts that a summary reads. */
export interface Amendment {
  /** Replaces fields of the definition, at any depth. */
  readonly info?: object;
  /** The task's user if its definition names none. */
  readonly user?: string;
  /** The services that restart each time this one has started, with spaces between. */
  readonly restarts?: string;
  /** Present if it has a fixed address. */
  readonly address?: object;
}

/** Whether a resource uploads the amendments to a master. */
export function uploadsAmendments(change: Change): boolean {
  return uploadOf(change, "/etc/amendments") !== undefined;
}

/** The amendments of a stack, by `CLUSTER/NAME`. */
export function amendmentsOf(changes: readonly Change[]): ReadonlyMap<string, Amendment> {
  const texts = new Map(changes.filter(uploadsAmendments).map((one) => [one.cluster, one]));
  return new Map(
    [...texts].flatMap(([cluster, upload]) => {
      const lines = withValues(uploadOf(upload, "/etc/amendments") ?? "", {}).matchAll(/^(\S+) (.*)$/gm);
      return [...lines].map(
        ([, name, text]) => [`${cluster}/${name}`, parsed<Amendment>(text) ?? {}] as const,
      );
    }),
  );
}

/** A definition as the masters will keep it. */
export function amended(definition: Partial<TaskInfo>, { info = {}, user }: Amendment): Partial<TaskInfo> {
  const whole = merged(definition, info) as Partial<TaskInfo>;
  if (user === undefined) return whole;
  // Of two variables with one name, the last one counts.
  const variables = [
    { name: "CDKTF_MESOS_USER", value: user },
    ...(whole.command?.environment?.variables ?? []),
  ];
  return merged(whole, { command: { environment: { variables } } }) as Partial<TaskInfo>;
}

function merged(base: unknown, more: unknown): unknown {
  if (!isObject(base) || !isObject(more)) return more;
  const changed = Object.entries(more).map(([key, value]) => [key, merged(base[key], value)] as const);
  return { ...base, ...Object.fromEntries(changed) };
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
