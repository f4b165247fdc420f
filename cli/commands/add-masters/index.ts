import { createRequire } from "node:module";
import type { Command } from "commander";
import { CLUSTER_HELP } from "../../command-line/help";
import { stepCommand } from "../../command-line/step-options";
import type { ApplyOptions } from "../../deploy/apply";
import { afterSynth, requireTerminal } from "../../deploy/start";

const require = createRequire(__filename);

const HELP = `
First set masterCount to 3, or add two new hosts to the end of masters. Then run
this command instead of a deploy. It shows the plan, and asks.

Tasks keep running, but none can start while the second master joins. If that
fails, the first one leads alone again. After a failure or Ctrl-C, run the
command again.
${CLUSTER_HELP}`;

export const command: Command = stepCommand("add-masters")
  .description("Take a cluster with one master to the three that the program declares.")
  .addHelpText("after", HELP)
  .action(async (options: ApplyOptions) => {
    requireTerminal(options);
    const load = () => require("./add-masters") as typeof import("./add-masters");
    await (await afterSynth(options, load)).addMasters(options);
  });
