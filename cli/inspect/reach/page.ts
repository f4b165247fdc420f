import { reachDiagram, reachTable } from "./diagram";
import type { Reach } from "./reachability";

/** Formats who reaches whom in a stack as a Markdown page: a diagram, and a table with the reasons. The lines about tasks follow. */
export function reachPage(reaches: readonly Reach[], taskLines: readonly string[] = []): string {
  const tasks = taskLines.length === 0 ? [] : ["", "```text", ...taskLines, "```"];
  return ["```mermaid", reachDiagram(reaches), "```", "", reachTable(reaches), ...tasks].join("\n");
}
