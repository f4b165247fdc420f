import { Option } from "commander";

/** The option `--skip-synth`, for a command that runs the program first. */
export function skipSynthOption(): Option {
  return new Option("--skip-synth", "use the stacks that were synthesized last");
}

/** The option `--with-edits`, for a command that deploys stacks without a question. */
export function withEditsOption(): Option {
  return new Option(
    "--with-edits",
    "also deploy your undeployed edits that restart or remove services and jobs",
  );
}
