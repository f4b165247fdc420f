import { mermaidChart } from "./mermaid";
import type { Reach } from "./reachability";
import { trafficText } from "./traffic";

/** Formats who reaches whom in a stack as a Markdown page: a diagram, and a table with the reasons. The lines about tasks follow. */
export function reachPage(reaches: readonly Reach[], taskLines: readonly string[] = []): string {
  const tasks = taskLines.length === 0 ? [] : ["", "```text", ...taskLines, "```"];
  return ["```mermaid", reachDiagram(reaches), "```", "", reachTable(reaches), ...tasks].join("\n");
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
