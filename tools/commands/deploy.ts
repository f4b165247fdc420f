import { createRequire } from "node:module";
import type { Command } from "commander";
import { APPLY_HELP, STACK_HELP, stackCommand } from "../command-line/deploy-options";
import type { ApplyOptions } from "../deploy/apply";
import { TOOLS_COMMAND } from "../terminal/command-name";

const require = createRequire(__filename);

const HELP = `${STACK_HELP}
${APPLY_HELP}

Examples:
  $ npx ${TOOLS_COMMAND} deploy
  $ npx ${TOOLS_COMMAND} deploy sock-shop --auto-approve`;

export const command: Command = stackCommand("deploy")
  .description("Show what would change, ask, and deploy the stacks in the order of their dependencies.")
  .option("--auto-approve", "do not ask; needed without a terminal")
  .addHelpText("after", HELP)
  .action((stacks: string[], options: ApplyOptions) =>
    (require("../deploy/deploy") as typeof import("../deploy/deploy")).deploy(stacks, options),
  );
