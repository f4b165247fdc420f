/**
 * How the state records a `TaskSpec`. The trigger `spec` has it as JSON, of which Terraform's plan shows the changed lines.
 *
 * Each Terraform value has a trigger of its own, such as `spec.image`. Otherwise one that is sensitive or not known yet would hide all.
 */

/** The trigger with the JSON. */
export const SPEC_TRIGGER = "spec";

/** Begins the names of the triggers with Terraform values. The path of the value follows. */
export const VALUE_PREFIX = "spec.";

/** The trigger with a keyed hash of each hidden text, for people who read a plan. */
export const FINGERPRINTS_TRIGGER = "fingerprints";

/** This entry of that trigger changes if another key has made the last deploy. All others then change too. */
export const FINGERPRINTS_KEY = "(SSH key)";

/** The triggers that replace no resource, and get a new value only when another one does. */
export const PASSIVE_TRIGGERS = ["generation", FINGERPRINTS_TRIGGER];

/** Stands in the JSON for the value of a trigger. */
export function valueMark(trigger: string): string {
  return `(see ${trigger})`;
}

/** Ends the name of a trigger whose value is only a part of a text. The text around it is hidden, and its number follows. */
export const PART_SUFFIX = "-part-";

const MARK = new RegExp(
  String.raw`(?<!\\)"\(see (spec\.[\w.-]+)\)"|\(see (spec\.[\w.-]+${PART_SUFFIX}\d+_*)\)`,
  "g",
);

/** Replaces each of those marks in the JSON. */
export function withValues(json: string, valueOf: (trigger: string) => string): string {
  return json.replace(MARK, (_, whole: string | undefined, part: string) =>
    whole === undefined ? JSON.stringify(valueOf(part)).slice(1, -1) : JSON.stringify(valueOf(whole)),
  );
}

/** Takes the place of each text that may be a password, such as the value of a variable or a command. */
export const HIDDEN = "(hidden)";

/** The record of a version, and that of its routes, has this if it hides any text. */
export interface HiddenTexts {
  /** One `shortHash` of them all. With a hash for each, an attacker could guess one at a time. */
  readonly textsHash?: string;
}
