import { createRequire } from "node:module";
import type { Command } from "commander";
import { APPLY_HELP, STACK_HELP, stackCommand } from "../command-line/deploy-options";
import type { ApplyOptions } from "../deploy/apply";
import { afterSynth, requireTerminal } from "../deploy/start";
import { COMMAND } from "../../client/terminal/command-name";

const require = createRequire(__filename);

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
  .action(async (stacks: string[], options: ApplyOptions) => {
    requireTerminal(options);
    const load = () => require("../deploy/destroy") as typeof import("../deploy/destroy");
    await (await afterSynth(options, load)).destroy(stacks, options);
  });
