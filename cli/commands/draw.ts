import { Command } from "commander";
import { skipSynthOption } from "../command-line/deploy-options";
import { synthesizeOnce, type SynthOptions } from "../../client/stacks/current-stacks";
import { outputFolder } from "../../client/stacks/stack-files";
import { COMMAND, print, warn } from "../../client/terminal/print";
import { drawStacks, mermaidChart, readStacks } from "../inspect/draw";

const HELP = `
It runs your program, and prints a Mermaid flow chart. GitHub and GitLab show it in a Markdown
file, between the lines \`\`\`mermaid and \`\`\`. Many editors show it too.

Machines, replicas of a task and subnets are not drawn one by one. To see every open port, use the command reach.

Where tasks are protected, the arrows between them are the rules that a deploy sends: links, networks and clusterAccess.
Tasks that are not protected, or only report, are marked.

Exit codes:
  0  the diagram was printed
  1  a stack could not be read, or there is nothing to draw

Examples:
  $ npx ${COMMAND} draw my-stack
  $ npx ${COMMAND} draw machines services >cluster.mmd
  $ npx ${COMMAND} draw --task db`;

/** Number of arrows beyond which Mermaid refuses a chart: the default of its setting `maxEdges`. */
const MOST_ARROWS = 500;

export const command: Command = new Command("draw")
  .description("Draw the network, machines, tasks and connections of your stacks.")
  .argument("[stacks...]", "names of the stacks (default: all of the project)")
  .option(
    "--task <name>",
    "draw only this task or job, and those that have a link or share a network with it",
  )
  .addOption(skipSynthOption())
  .addHelpText("after", HELP)
  .action(draw);

function draw(names: string[], { task, ...options }: SynthOptions & { readonly task?: string }): void {
  synthesizeOnce(".", options);
  const stacks = readStacks(outputFolder("."), names);
  const drawing = drawStacks(stacks, task);
  if (drawing.boxes.length === 0) {
    const list = stacks.map(({ name }) => name).join(", ");
    throw new Error(`there is no network, machine or task to draw in ${list}; name another stack`);
  }
  print(mermaidChart(drawing));
  if (task === undefined && drawing.arrows.length > MOST_ARROWS)
    warn(`Mermaid may refuse a chart with ${drawing.arrows.length} arrows; to draw a part, add --task NAME`);
}
