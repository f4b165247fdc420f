import type { Command } from "commander";
import { APPLY_HELP, applying, STACK_HELP, stackCommand } from "../command-line/deploy-options";
import { COMMAND } from "../../client/terminal/print";

const HELP = `${STACK_HELP}

A stack that is no longer in the program is destroyed only if you give its full name.
${APPLY_HELP}

Examples:
  $ npx ${COMMAND} destroy
  $ npx ${COMMAND} destroy services`;

export const command: Command = stackCommand("destroy")
  .description("Show what would be lost, ask, and destroy the stacks, the services before their cluster.")
  .option("--auto-approve", "do not ask; needed without a terminal")
  .addHelpText("after", HELP)
  .action(applying(() => (require("../deploy/destroy") as typeof import("../deploy/destroy")).destroy));
