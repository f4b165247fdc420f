import type { Findings } from "./findings";
import type { Tree } from "./tree";

/** A full line of `openssl rand -base64`, or of `base64`. Hexadecimal keys have letters of only one case. */
const FULL_LINE = /^(?=.*[a-z])(?=.*[A-Z])(?:base64:)?(?:[A-Za-z\d+/]{64}|[A-Za-z\d+/]{76})$/;
const LAST_LINE = /^(?=.*[a-z])[A-Za-z\d]+==?$/;

/**
 * The variables of an `env_file`, without the last line of a value in base64 that lacks its quotes. Compose reads that line as a variable,
 * because it ends with `=`, and the name of a variable is no secret.
 */
export function withoutWrappedLines(
  variables: Iterable<[string, Tree]>,
  findings: Findings,
): [string, Tree][] {
  return [...variables].filter(([name, { at, value }], index, all) => {
    const [owner, before] = all[index - 1] ?? [];
    const line = `${name}=${value as string}`;
    if (line.length % 4 !== 0 || !LAST_LINE.test(line) || !FULL_LINE.test(String(before?.value))) return true;
    findings.add(
      "warning",
      at,
      [],
      `this line looks like the end of the value of ${owner}, so it is left out; as under Compose, only the first line counts, so remove the rest`,
    );
    return false;
  });
}
