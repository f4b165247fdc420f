import { commandsBelow } from "./documented";
import { readmeProgram, readPage, runCommands, synthesize } from "./project";
import { rehearse } from "./rehearse";

/** Moves a project from cdktf to cdktn, and deploys the README's program onto simulated machines. */
export function tryCdktn(project: string): void {
  const stacks = synthesize(project, readmeProgram(), "before the move to cdktn");
  runCommands(project, commandsBelow("CDK Terrain", readPage("docs/install.md")));
  rehearse(project, stacks);
}
