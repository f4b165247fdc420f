import { execFileSync } from "node:child_process";
import { delimiter, join } from "node:path";
import { commandsBelow } from "./documented";
import { readmeProgram, readPage, runCommands, synthesize } from "./project";
import { rehearse } from "./rehearse";

/** cdktn needs a newer Node than the library. */
const NODE = "26.15.0";

/** Moves a project from cdktf to cdktn, and deploys the README's program onto simulated machines. */
export function tryCdktn(project: string): void {
  const stacks = synthesize(project, readmeProgram(), "before the move to cdktn");
  runCommands(project, commandsBelow("CDK Terrain", readPage("docs/install.md")));

  const cached = join(__dirname, "../../.ci/cached");
  const programs = execFileSync("bash", [cached, "node", NODE], { encoding: "utf8" }).trim();
  rehearse(project, stacks, { PATH: `${programs}${delimiter}${process.env.PATH}` });
}
