import { withoutEscapes } from "../../machines/protocol/escapes";

/** One line of foreign text, without anything that could control a terminal or change the direction of writing. */
export function printable(line: string): string {
  return withoutEscapes(line)
    .replaceAll("\t", " ")
    .replace(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu, "")
    .trimEnd();
}

/** The lines of a table: each column as wide as its widest cell. */
export function textTable(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const widths = head.map((title, column) =>
    Math.max(title.length, ...rows.map((row) => (row[column] ?? "").length)),
  );
  return [head, ...rows].map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] as number))
      .join("  ")
      .trimEnd(),
  );
}

/** A line of progress that begins with the elapsed seconds. */
export function timedLine(seconds: number, text: string): string {
  return `${seconds.toFixed(1).padStart(6)} s  ${text}`;
}

/** A response time in whole milliseconds. No answer takes no time, so the shortest is `<1 ms`. */
export function milliseconds(time: number): string {
  return time < 1 ? "<1 ms" : `${Math.round(time)} ms`;
}

/** Created on first use, because that takes time which a deploy without changes can save. */
let collator: Intl.Collator | undefined;

/** Compares two names, so that `agent-2` comes before `agent-10`. */
export function naturalOrder(one: string, other: string): number {
  return (collator ??= new Intl.Collator("en", { numeric: true })).compare(one, other);
}
