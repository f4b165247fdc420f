import { Token } from "cdktf";
import type { Construct, IConstruct } from "constructs";
import { ValidationError } from "../../errors";
import { DOCKER_IMAGE, imageNameHint } from "../../private/docker-image";
import { invalid, shown, validateForm, validateKnown, validateLiteral } from "../../private/value-checks";

/**
 * Longest text a task may have as an argument or variable, in bytes. Linux allows 128 KiB, which include the name of
 * the variable and a final NUL.
 *
 * @see https://man7.org/linux/man-pages/man2/execve.2.html
 */
const LONGEST_TEXT_BYTES = 130_000;

/** The name of an environment variable. Programs such as Elasticsearch have settings with dots in their names. */
export const VARIABLE_NAME = /^[!-<>-~]+$/;

/** @throws ValidationError if tasks could not be found in DNS by this name */
export function validateTaskName(scope: IConstruct, taskName: string, property = "taskName"): void {
  const rule =
    "a DNS label, at most 63 lower-case letters, digits and hyphens that begin with a letter and do not end in a hyphen";
  validateLiteral(scope, property, taskName, /^[a-z](?:[a-z0-9-]{0,61}[a-z0-9])?$/, rule);
}

/** @throws ValidationError if no image can have this name */
export function validateImage(scope: Construct, property: string, image: string): void {
  if (!Token.isUnresolved(image) && !DOCKER_IMAGE.test(image)) {
    throw new ValidationError(
      scope,
      `'${property}' must be a Docker image like "weaveworksdemos/catalogue:0.3.5", got ${shown(image)}${imageNameHint(image)}`,
    );
  }
}

/** @throws ValidationError if the list names no program, or one of its texts cannot reach a process */
export function validateProgram(scope: Construct, property: string, command: string[]): void {
  if (command.length === 0) {
    throw new ValidationError(
      scope,
      `'${property}' must name a program, got []; leave it out for the image's own`,
    );
  }
  validateTexts(scope, property, command);
}

/** @throws ValidationError if no image can have this user */
export function validateUser(scope: Construct, property: string, user: string): void {
  const form = /^[A-Za-z0-9_][\w.-]*\$?(?::[A-Za-z0-9_][\w.-]*)?$/;
  validateForm(scope, property, user, form, 'a user like "app", "1000" or "app:web"');
}

/** @throws ValidationError if an environment variable cannot have one of the names or values */
export function validateVariables(
  scope: Construct,
  property: string,
  variables: Record<string, string>,
): void {
  const bad = Object.keys(variables).find((name) => !VARIABLE_NAME.test(name));
  if (bad !== undefined) {
    throw invalid(scope, property, 'have names of ASCII characters without blanks and "="', bad);
  }
  validateTexts(scope, property, Object.values(variables));
}

/** Refuses texts that Terraform may write differently, such as letters with accents. */
export function validatePlainText(scope: Construct, property: string, text: string): void {
  validateForm(scope, property, text, /^[ -~]{0,255}$/, "at most 255 printable ASCII characters");
}

/** Refuses texts that cannot reach a process: arguments and variables end at a NUL, and Mesos reads UTF-8. */
export function validateTexts(scope: Construct, property: string, texts: readonly string[]): void {
  // Nobody checks the types of a program in JavaScript: { PORT: 80 }.
  const [other] = texts.filter((text: unknown) => typeof text !== "string").map(valueText);
  if (other !== undefined) {
    throw new ValidationError(
      scope,
      `'${property}' must hold strings, got ${other}; give each value as a string`,
    );
  }
  const bad = texts.find((text) => /[\0\p{Surrogate}]/u.test(text));
  if (bad !== undefined) {
    throw invalid(scope, property, "not contain NUL characters or unpaired surrogates", bad);
  }
  const long = texts.find((text) => Buffer.byteLength(text) > LONGEST_TEXT_BYTES);
  if (long !== undefined) {
    throw new ValidationError(
      scope,
      `'${property}' must hold strings of at most ${LONGEST_TEXT_BYTES} bytes, got ${Buffer.byteLength(long)}, ` +
        `which begin with ${JSON.stringify(long.slice(0, 40))}; put the text into a file in the image`,
    );
  }
}

/** The same for names that the synth must compare. */
export function validateKnownTexts(scope: Construct, property: string, texts: readonly string[]): void {
  for (const text of texts) validateKnown(scope, property, text);
  validateTexts(scope, property, texts);
}

function valueText(value: unknown): string {
  return typeof value === "object" && value !== null ? "an object" : String(value);
}
