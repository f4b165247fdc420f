/** A thing in a drawing, or a frame around others. */
export interface Box {
  readonly id: string;
  /** Lines of its label. */
  readonly lines: readonly string[];
  /** Whether it is somebody or something that connects from outside. */
  readonly isOutside?: boolean;
  readonly inner?: readonly Box[];
}

/** A connection between two boxes, in the direction in which it is opened. */
export interface Arrow {
  readonly from: string;
  readonly to: string;
  readonly label: string;
}

/** Boxes and the arrows between them. */
export interface Drawing {
  readonly boxes: readonly Box[];
  readonly arrows: readonly Arrow[];
}

/** Characters that mean nothing to Mermaid, Markdown or HTML. */
const PLAIN = /[^\p{L}\p{M}\p{N} .,:/_()-]/gu;

/** A space that does not break: Mermaid refuses an empty label. */
const EMPTY = "#160;";

/** Formats a drawing as a Mermaid flow chart. Arrows between the same boxes become one with all labels. */
export function mermaidChart({ boxes, arrows }: Drawing): string {
  const ids = new Map(boxes.flatMap(withInner).map(({ id }, index) => [id, `n${index + 1}`]));
  const labels = new Map<string, Set<string>>();
  for (const { from, to, label } of arrows) {
    const ends = `${ids.get(from)} ${ids.get(to)}`;
    labels.set(ends, (labels.get(ends) ?? new Set()).add(mermaidText(label)));
  }
  return [
    "flowchart LR",
    ...boxes.flatMap((box) => boxLines(box, ids)).map((line) => `  ${line}`),
    ...[...labels].map(([ends, texts]) => `  ${ends.replace(" ", ` -->|"${[...texts].join("<br/>")}"| `)}`),
  ].join("\n");
}

function boxLines({ id, lines, isOutside, inner = [] }: Box, ids: ReadonlyMap<string, string>): string[] {
  const label = `["${lines.map(mermaidText).join("<br/>")}"]`;
  const name = ids.get(id);
  if (inner.length === 0) return [`${name}${isOutside === true ? `(${label})` : label}`];
  const content = inner.flatMap((box) => boxLines(box, ids)).map((line) => `  ${line}`);
  return [`subgraph ${name}${label}`, ...content, "end"];
}

function withInner(box: Box): Box[] {
  return [box, ...(box.inner ?? []).flatMap(withInner)];
}

/**
 * Escapes a text for a quoted label in a Mermaid diagram, which shows it as written. A line break becomes a space.
 *
 * @see https://mermaid.js.org/syntax/flowchart.html#entity-codes-to-escape-characters
 */
export function mermaidText(text: string): string {
  const line = text.replace(/[\s\p{Cc}]+/gu, " ").trim();
  return line.replace(PLAIN, (character) => `#${character.codePointAt(0)};`) || EMPTY;
}
