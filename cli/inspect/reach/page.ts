import { mermaidChart } from "./mermaid";
import type { Reach } from "./reachability";
import { trafficText } from "./traffic";

/** Formats who reaches whom in a stack as a Markdown page: a diagram and a table for security groups, if it has any, and then the other lines. */
export function reachPage(reaches: readonly Reach[], lines: readonly string[] = []): string {
  const groups = ["```mermaid", reachDiagram(reaches), "```", "", reachTable(reaches)].join("\n");
  const others = ["```text", ...lines, "```"].join("\n");
  return [...(reaches.length > 0 ? [groups] : []), ...(lines.length > 0 ? [others] : [])].join("\n\n");
}

/** Formats who reaches whom as a Mermaid flow chart: one arrow for each pair, labelled with the traffic it allows. */
function reachDiagram(reaches: readonly Reach[]): string {
  const names = [...new Set(reaches.flatMap(({ from, to }) => [from, to]))].sort();
  const outsides = reaches.flatMap((reach) => (reach.outside === undefined ? [] : reach[reach.outside]));
  return mermaidChart({
    boxes: names.map((id) => ({ id, lines: [id], isOutside: outsides.includes(id) })),
    arrows: reaches.map(({ from, to, traffic }) => ({ from, to, label: trafficText(traffic) })),
  });
}

/** Formats who reaches whom as a Markdown table, with the reasons. */
function reachTable(reaches: readonly Reach[]): string {
  return [
    "| from | to | what | over | why |",
    "|---|---|---|---|---|",
    ...reaches.map(
      ({ from, to, traffic, over, why }) =>
        `| ${from} | ${to} | ${trafficText(traffic)} | ${over} | ${why.join("; ")} |`,
    ),
  ].join("\n");
}
