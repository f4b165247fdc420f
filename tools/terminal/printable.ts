import { stripVTControlCharacters } from "node:util";

/** One line of foreign text, without anything that could control a terminal or change the direction of writing. */
export function printable(line: string): string {
  return stripVTControlCharacters(line)
    .replaceAll("\t", " ")
    .replace(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu, "")
    .trimEnd();
}
