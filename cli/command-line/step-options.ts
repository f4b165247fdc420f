import { Command } from "commander";
import { collect } from "./parsers";

/** A command that deploys an edit of the program in several steps, with the options of `deploy` that it takes. */
export function stepCommand(name: string): Command {
  return new Command(name)
    .option("--auto-approve", "do not ask; needed without a terminal")
    .option("--var <name=value>", "set a Terraform variable; may be given several times", collect)
    .option("--var-file <file>", "read variables from a file; may be given several times", collect)
    .option("--verbose", "also show Terraform's own output")
    .option("--skip-synth", "use the stacks that were synthesized last");
}
