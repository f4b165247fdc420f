import { basename } from "node:path";
import { entriesOf, membersOf, type Path, type Tree } from "./tree";
import type { Reading } from "./variables";
import type { YamlTree } from "./yaml-file";

/** Decoding puts this in the place of bytes that are no UTF-8. */
const REPLACEMENT = "\ufffd";

/** Reports each value that would not reach its task as it is written. It may be a password, so no message has it. */
export function reportAlteredValues(tree: Tree, reading: Reading, path: Path = []): void {
  const { findings, budget } = reading;
  const parts: [string | number, YamlTree][] = [...membersOf(tree), ...entriesOf(tree).entries()];
  for (const [step, part] of parts) {
    const { at, value, isRespelled } = part;
    if (`${step}${typeof value === "string" ? value : ""}`.includes(REPLACEMENT)) {
      const files = [...budget.filesInOtherEncodings].map((file) => basename(file)).join(" or ");
      const text = `has a character that is no UTF-8, and would be changed; it comes from ${files || "your shell"}, so save it in UTF-8`;
      findings.add("refused", at, [...path, step], text);
    } else if (isRespelled && typeof value === "string") {
      const text =
        "YAML reads it as a number, which is spelled differently, as 1.10 becomes 1.1; to keep it as it is written, put it in quotes";
      findings.add("warning", at, [...path, step], text);
    }
    reportAlteredValues(part, reading, [...path, step]);
  }
}
