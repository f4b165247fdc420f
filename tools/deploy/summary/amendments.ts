/** Reads the additions to definitions that restart no task, from `lib/mesos/workloads/task-definitions/amendments.ts`. */
import { type Amendment, AMENDMENTS_FILE, merged } from "../../../lib/contracts/amendment-format";
import { type TaskInfo, USER_VARIABLE } from "../../../lib/contracts/definition-format";
import { type Change, uploadOf } from "./changes";
import { parsed, withValues } from "./definitions";

/** Whether a resource uploads the amendments to a master. */
export function uploadsAmendments(change: Change): boolean {
  return uploadOf(change, AMENDMENTS_FILE) !== undefined;
}

/** The amendments of a stack, by `CLUSTER/NAME`. */
export function amendmentsOf(changes: readonly Change[]): ReadonlyMap<string, Amendment> {
  const texts = new Map(changes.filter(uploadsAmendments).map((one) => [one.cluster, one]));
  return new Map(
    [...texts].flatMap(([cluster, upload]) => {
      const lines = withValues(uploadOf(upload, AMENDMENTS_FILE) ?? "", {}).matchAll(/^(\S+) (.*)$/gm);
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
  const variables = [{ name: USER_VARIABLE, value: user }, ...(whole.command?.environment?.variables ?? [])];
  return merged(whole, { command: { environment: { variables } } }) as Partial<TaskInfo>;
}
