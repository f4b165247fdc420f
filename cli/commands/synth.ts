import { Command } from "commander";
import { EXIT_CODES } from "../command-line/help";
import { outputFolder, stackNames } from "../../client/stacks/stack-files";
import { synthesize } from "../../client/stacks/synthesize";
import { print, progress } from "../../client/terminal/print";

const HELP = `
Other commands do this by themselves. Use it before you run Terraform by hand.
${EXIT_CODES}

Example:
  $ npx cdktf-mesos synth`;

export const command: Command = new Command("synth")
  .description("Run your program, and write its stacks for Terraform, as cdktf synth does.")
  .addHelpText("after", HELP)
  .action(() => {
    synthesize(".").forEach(progress);
    print(`synthesized in ${outputFolder(".")}: ${stackNames(".").join(", ")}`);
  });
