import { mermaidText } from "./mermaid-text";
import type { Reach } from "./reachability";
import { trafficText } from "./traffic";

/** Formats who reaches whom as a Mermaid flow chart: one arrow for each pair, labelled with the traffic it allows. */
export function reachDiagram(reaches: readonly Reach[]): string {
  const names = [...new Set(reaches.flatMap(({ from, to }) => [from, to]))].sort();
  const outsides = new Set(
    reaches.flatMap((reach) => (reach.outside === undefined ? [] : reach[reach.outside])),
  );
  const node = (name: string) => `n${names.indexOf(name) + 1}`;
  const arrows = new Map<string, string[]>();
  for (const { from, to, traffic } of reaches) {
    const arrow = `${node(from)} -->|LABEL| ${node(to)}`;
    arrows.set(arrow, [...(arrows.get(arrow) ?? []), mermaidText(trafficText(traffic))]);
  }
  return [
    "flowchart LR",
    ...names.map((name) => {
      const label = `["${mermaidText(name)}"]`;
      return `  ${node(name)}${outsides.has(name) ? `(${label})` : label}`;
    }),
    ...[...arrows].map(([arrow, labels]) => `  ${arrow.replace("LABEL", `"${labels.join("<br/>")}"`)}`),
  ].join("\n");
}

/** Formats who reaches whom as a Markdown table, with the reasons. */
export function reachTable(reaches: readonly Reach[]): string {
  return [
    "| from | to | what | over | why |",
    "|---|---|---|---|---|",
    ...reaches.map(
      ({ from, to, traffic, over, why }) =>
        `| ${from} | ${to} | ${trafficText(traffic)} | ${over} | ${why.join("; ")} |`,
    ),
  ].join("\n");
}
