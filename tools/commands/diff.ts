import { createRequire } from "node:module";
import type { Command } from "commander";
import { STACK_HELP, stackCommand } from "../command-line/deploy-options";
import type { SessionOptions } from "../deploy/session";
import { TOOLS_COMMAND } from "../terminal/command-name";

const require = createRequire(__filename);

const HELP = `${STACK_HELP}

Exit codes:
  0  a deploy would change nothing
  1  the command failed
  2  a deploy would change something

Examples:
  $ npx ${TOOLS_COMMAND} diff
  $ npx ${TOOLS_COMMAND} diff --json | jq .stacks`;

export const command: Command = stackCommand("diff")
  .description("Show what a deploy would change: machines, services, data and cost.")
  .option("--json", "print it as JSON")
  .addHelpText("after", HELP)
  .action((stacks: string[], options: SessionOptions) =>
    (require("../deploy/diff") as typeof import("../deploy/diff")).diff(stacks, options),
  );
