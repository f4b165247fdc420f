/** Characters that mean nothing to Mermaid, Markdown or HTML. */
const PLAIN = /[^\p{L}\p{M}\p{N} .,:/_()-]/gu;

/** A space that does not break: Mermaid refuses an empty label. */
const EMPTY = "#160;";

/**
 * Escapes a text for a quoted label in a Mermaid diagram, which shows it as written. A line break becomes a space.
 *
 * @see https://mermaid.js.org/syntax/flowchart.html#entity-codes-to-escape-characters
 */
export function mermaidText(text: string): string {
  const line = text.replace(/[\s\p{Cc}]+/gu, " ").trim();
  return line.replace(PLAIN, (character) => `#${character.codePointAt(0)};`) || EMPTY;
}
