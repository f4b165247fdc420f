import { Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { SIGNALS } from "../../contracts/signals";
import { validateTexts } from "./text-checks";
import { invalid, validateKnown } from "../../private/value-checks";

/** The real-time signals, as glibc and Docker name them. */
const REAL_TIME = /^(?:RTMIN(?:\+(?:[1-9]|1[0-5]))?|RTMAX(?:-(?:[1-9]|1[0-4]))?)$/;

/** The longest path that Linux takes, in bytes. */
const LONGEST_PATH_BYTES = 4095;

/** @throws ValidationError if Linux has no such signal */
export function validateStopSignal(scope: Construct, property: string, signal: string): void {
  validateKnown(scope, property, signal);
  const name = signal.replace(/[a-z]/g, (letter) => letter.toUpperCase()).replace(/^SIG/, "");
  if (SIGNALS.includes(name) || REAL_TIME.test(name)) return;
  if (/^[1-9]\d?$/.test(signal) && Number(signal) <= 64) return;
  const rule = 'be a signal like "SIGQUIT" or "SIGRTMIN+3", or a number from 1 to 64';
  throw invalid(scope, property, rule, signal);
}

/** @throws ValidationError if the path is not absolute, or cannot be that of a folder */
export function validateWorkingDirectory(scope: Construct, property: string, path: string): void {
  validateTexts(scope, property, [path]);
  if (Token.isUnresolved(path)) return;
  if (path.startsWith("/") && !/\p{Control}/u.test(path) && Buffer.byteLength(path) <= LONGEST_PATH_BYTES)
    return;
  throw new ValidationError(
    scope,
    `'${property}' must be an absolute path like "/app", of at most ${LONGEST_PATH_BYTES} bytes and without control characters, ` +
      `got ${JSON.stringify(path.slice(0, 200))}`,
  );
}
