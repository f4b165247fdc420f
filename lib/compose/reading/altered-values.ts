import { basename } from "node:path";
import { partsOf, type Path, type Tree } from "./tree";
import type { Reading } from "./variables";
import type { YamlTree } from "./yaml-file";
import type { Findings } from "./findings";

/** Decoding puts this in the place of bytes that are no UTF-8. */
const REPLACEMENT = "\ufffd";

/** Reports each value that would not reach its task as it is written. It may be a password, so no message has it. */
export function reportAlteredValues(tree: Tree, reading: Reading, path: Path = []): void {
  const { findings, budget } = reading;
  for (const [segment, part] of partsOf(tree)) {
    const { at, value, isRespelled }: YamlTree = part;
    if (`${segment}${typeof value === "string" ? value : ""}`.includes(REPLACEMENT)) {
      const files = [...budget.filesInOtherEncodings].map((file) => basename(file)).join(" or ");
      const text = `has a character that is no UTF-8, and would be changed; it comes from ${files || "your shell"}, so save it in UTF-8`;
      findings.add("refused", at, [...path, segment], text);
    } else if (isRespelled && typeof value === "string") {
      const text =
        "YAML reads it as a number, which is spelled differently, as 1.10 becomes 1.1; to keep it as it is written, put it in quotes";
      findings.add("warning", at, [...path, segment], text);
    }
    reportAlteredValues(part, reading, [...path, segment]);
  }
}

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
