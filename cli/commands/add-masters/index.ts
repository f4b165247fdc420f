import type { Command } from "commander";
import { CLUSTER_HELP } from "../../command-line/help";
import { applying, phasedCommand } from "../../command-line/deploy-options";

const HELP = `
First set masterCount to 3, or add two new hosts to the end of masters. Then run
this command instead of a deploy. It shows the plan, and asks.

Tasks keep running, but none can start while the second master joins. If that
fails, the first one leads alone again. After a failure or Ctrl-C, run the
command again.
${CLUSTER_HELP}`;

export const command: Command = phasedCommand("add-masters")
  .description("Take a cluster with one master to the three that the program declares.")
  .addHelpText("after", HELP)
  .action(applying(() => (require("./add-masters") as typeof import("./add-masters")).addMasters));
