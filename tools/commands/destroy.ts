import { createRequire } from "node:module";
import type { Command } from "commander";
import { APPLY_HELP, STACK_HELP, stackCommand } from "../command-line/deploy-options";
import type { ApplyOptions } from "../deploy/apply";
import { TOOLS_COMMAND } from "../terminal/command-name";

const require = createRequire(__filename);

const HELP = `${STACK_HELP}
${APPLY_HELP}

Examples:
  $ npx ${TOOLS_COMMAND} destroy
  $ npx ${TOOLS_COMMAND} destroy sock-shop`;

export const command: Command = stackCommand("destroy")
  .description("Show what would be lost, ask, and destroy the stacks, the services before their cluster.")
  .option("--auto-approve", "do not ask; needed without a terminal")
  .addHelpText("after", HELP)
  .action((stacks: string[], options: ApplyOptions) =>
    (require("../deploy/destroy") as typeof import("../deploy/destroy")).destroy(stacks, options),
  );
