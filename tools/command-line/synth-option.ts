import { Option } from "commander";

/** The option `--skip-synth`, for a command that runs the program first. */
export function skipSynthOption(): Option {
  return new Option("--skip-synth", "use the stacks that were synthesized last");
}
