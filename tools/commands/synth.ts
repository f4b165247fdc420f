import { Command } from "commander";
import { outputFolder, stackNames } from "../stacks/stack-files";
import { synthesize } from "../stacks/synthesize";
import { print, progress } from "../terminal/print";

export const command: Command = new Command("synth")
  .description("Run your program, and write its stacks for Terraform, as cdktf synth does.")
  .action(() => {
    synthesize(".").forEach(progress);
    print(`synthesized in ${outputFolder(".")}: ${stackNames(".").join(", ")}`);
  });
