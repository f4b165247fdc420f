import { withoutEscapes } from "../../lib/contracts/escapes";

/** One line of foreign text, without anything that could control a terminal or change the direction of writing. */
export function printable(line: string): string {
  return withoutEscapes(line)
    .replaceAll("\t", " ")
    .replace(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu, "")
    .trimEnd();
}
