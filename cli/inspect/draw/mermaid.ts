import { mermaidText } from "../reach";
import type { Box, Drawing } from "./drawing";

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
