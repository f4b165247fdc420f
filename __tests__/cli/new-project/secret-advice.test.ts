import { reportLines } from "../../../cli/commands/compose/report";
import { printAdvice } from "../../../cli/new-project/new-project";
import { inspect } from "../../compose/application";
import type { Inspection } from "../../../lib/compose/inspection";
import { planFor } from "./support";

async function adviceOfNew(inspection: Inspection): Promise<string[]> {
  const lines: string[] = [];
  const print = (line: string) => lines.push(line);
  printAdvice(await planFor(["--hosts"], inspection), { folder: "blog", print }, inspection);
  return lines;
}

describe.each([
  ["compose", async (inspection: Inspection) => reportLines(inspection, ["compose.yaml"])],
  ["new", adviceOfNew],
])("%s", (_, linesFor) => {
  const printed = async (variable: string) =>
    (await linesFor(inspect(`services: { db: { image: a, environment: ["A=${variable}"] } }`))).join("\n");

  it("names an unset secret, for which the first plan would stop", async () => {
    expect(await printed("$DB_PASSWORD")).toMatch(/a rehearsal stops until .*\n {2}DB_PASSWORD\n.*NAME=/);
  });

  it.each(["$THEME", "${DB_PASSWORD:-}"])("announces no stop for %s", async (variable) => {
    expect(await printed(variable)).not.toContain("stops until");
  });
});
