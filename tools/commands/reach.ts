import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Command } from "commander";
import { readStack } from "../stacks/stack-files";
import { TOOLS_COMMAND } from "../terminal/command-name";

const require = createRequire(__filename);

const HELP = `
It reads the security groups, routes and public addresses of the synthesized stack. Where the stack does not define them,
as with the routes of an existing subnet, it assumes that everything is open. It does not check which programs listen on
the machines.

The output is sorted, so that you can compare it with that of a later synth:
  $ npx ${TOOLS_COMMAND} reach cdktf.out/stacks/mesos | diff expected.txt -

Exit codes:
  0  the list was printed
  1  a rule allows traffic that the security group at the other end blocks, or the stack could not be read`;

export const command: Command = new Command("reach")
  .description(
    "List who can reach whom in a synthesized stack, and draw it in reachability.md in the stack's folder.",
  )
  .argument("[folder]", "folder of the stack, with its cdk.tf.json", join("cdktf.out", "stacks", "mesos"))
  .addHelpText("after", HELP)
  .action(reach);

function reach(folder: string): void {
  const { halfOpenRules, reachability, reachPage, reachText } =
    require("../inspect/reach") as typeof import("../inspect/reach");
  const template = readStack(folder);
  const reaches = reachability(template);
  writeFileSync(join(folder, "reachability.md"), `${reachPage(reaches)}\n`);
  process.stdout.write(reaches.map((one) => `${reachText(one)}\n`).join(""));
  const halfOpen = halfOpenRules(template);
  if (halfOpen.length > 0) throw new Error(halfOpen.join("\n"));
}
