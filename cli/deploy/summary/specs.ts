/** Reads the specs of services and jobs in a plan. `lib/contracts/spec-record.ts` describes how they are recorded. */
import { SPEC_TRIGGER, withValues } from "../../../lib/contracts/spec-record";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import { parsed } from "../../../lib/contracts/attempt";
import { type Change, type Texts, triggersOf } from "./changes";

/** Stands for a value that is known only during the deploy. No text of a task has this character. */
export const UNKNOWN = "\0";

/**
 * A spec with its Terraform values, which may be sensitive or `UNKNOWN`. It is undefined if the text is none, as after a user's override.
 *
 * @param triggers have these values
 */
export function specIn(json: string | undefined, triggers: Texts): TaskSpec | undefined {
  return parsed<TaskSpec>(json && withValues(json, (trigger) => triggers[trigger] ?? UNKNOWN));
}

/** The specs in the triggers of a resource, before and after the deploy. They hide some texts. A state of an earlier format has none. */
export function recordedSpecs(change: Change | undefined): readonly [before?: TaskSpec, after?: TaskSpec] {
  const [before = {}, after = {}] = change ? triggersOf(change) : [];
  return [specIn(before[SPEC_TRIGGER], before), specIn(after[SPEC_TRIGGER], after)];
}

/** Whether two parts of specs are known to be equal. */
export function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other) && isKnown(other);
}

/** Whether a part of a spec has no value that is known only during the deploy. */
export function isKnown(part: unknown): boolean {
  if (typeof part === "string") return !part.includes(UNKNOWN);
  return typeof part !== "object" || part === null || Object.entries(part).flat().every(isKnown);
}
