/** The checks of `files` and `tmpfs` that read no files. */
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { refuseUnknown, validateKind, validateKnownText } from "../../private/property-kinds";
import type { TaskTmpfs } from "./mount-options";
import { wholeNumber } from "./number-checks";
import { TaskFile } from "./task-file";
import { validateTaskSecret } from "./task-secret";
import { validateMountPath } from "./task-volume";
import { validateCount, validateForm, validateKnown } from "../../private/value-checks";

/** Highest number of paths in `files`, and in `tmpfs`. An agent starts several programs for each. */
export const MOST_MOUNTS = 64;

/** Allows the sizes of a folder in memory, in MiB. */
export const validateMemorySize = wholeNumber(1, 2 ** 24);

/** @throws ValidationError naming the entry, the value and the rule */
export function validateFiles(scope: Construct, property: string, files: Record<string, TaskFile>): void {
  validateKnown(scope, property, files, "the object itself");
  validateCount(scope, property, Object.keys(files), MOST_MOUNTS, {
    unit: "paths",
    fix: "mount their folder",
  });
  for (const [path, file] of Object.entries(files)) {
    validateMountPath(scope, property, path, 'a path like "/etc/nginx/nginx.conf"');
    validateFile(scope, fileProperty(path), file);
  }
}

/** The name of an entry of `files` in errors. */
export function fileProperty(path: string): string {
  return `files[${JSON.stringify(path)}]`;
}

function validateFile(scope: Construct, property: string, file: TaskFile): void {
  const refuse = (part: string, rule: string) =>
    new ValidationError(scope, `'${property}${part}' must ${rule}`);
  // The value is left out, as it may be a secret.
  if (!(file instanceof TaskFile))
    throw refuse("", "be a TaskFile, got something else; use TaskFile.fromText, fromPath or fromSecret");
  const { _content: content, _options: options } = file;
  if ("secret" in content) {
    validateKind(scope, `${property}.secret`, content.secret, { kind: "object", isRequired: true });
    validateTaskSecret(scope, property, content.secret);
  } else if ("text" in content) {
    validateKind(scope, `${property}.text`, content.text, { kind: "text", isRequired: true });
    if (/\p{Surrogate}/u.test(content.text))
      throw refuse(
        ".text",
        "not contain unpaired surrogates, got one; use TaskFile.fromPath for binary data",
      );
  } else {
    validateKnownText(scope, `${property}.source`, content.source, true);
    if (content.source === "") throw refuse(".source", 'be the path of a file or a folder, got ""');
  }
  validateKind(scope, `${property}.options`, options, { kind: "object" });
  refuseUnknown(scope, `${property}.options`, options, ["mode", "owner"]);
  validateOption(scope, `${property}.mode`, options.mode, /^0?[0-7]{3}$/, 'octal digits like "0440"');
  validateOption(scope, `${property}.owner`, options.owner, OWNER, 'numbers like "999" or "999:999"');
}

/** Linux' highest number has ten digits. */
export const OWNER = /^[0-3]?\d{1,9}(?::[0-3]?\d{1,9})?$/;

/** @throws ValidationError naming the property, the value and the rule */
export function validateTmpfs(scope: Construct, property: string, folders: TaskTmpfs[]): void {
  validateCount(scope, property, folders, MOST_MOUNTS, { unit: "paths", fix: "mount a folder above them" });
  for (const folder of folders) {
    const { path, sizeMiB, mode, owner } = folder;
    validateMountPath(scope, `${property}.path`, path, 'a folder like "/tmp"');
    validateKind(scope, `${property}.sizeMiB`, sizeMiB, { kind: "number" });
    if (sizeMiB !== undefined) validateMemorySize(scope, `${property}.sizeMiB`, sizeMiB);
    validateOption(scope, `${property}.mode`, mode, /^0?[0-7]{3,4}$/, 'octal digits like "1777"');
    validateOption(scope, `${property}.owner`, owner, OWNER, 'numbers like "999" or "999:999"');
  }
}

function validateOption(
  scope: Construct,
  property: string,
  text: string | undefined,
  form: RegExp,
  rule: string,
): void {
  validateKnownText(scope, property, text);
  validateForm(scope, property, text, form, rule);
}
