import type { Command } from "commander";
import { CLUSTER_HELP } from "../../command-line/help";
import { applying, phasedCommand } from "../../command-line/deploy-options";

const HELP = `
First give the volume another agent in the program: volumeHost of a
ComposeApplication, or host, agent or master of addVolume. Then run this command
instead of a deploy. It shows the plan, and asks.

The volume's services are down during the move. A folder is copied through this
computer and compared, and the old one is kept. A disk on AWS is attached to the
new agent, or copied by a snapshot if that is in another zone. After a failure
or Ctrl-C, run the command again.
${CLUSTER_HELP}`;

export const command: Command = phasedCommand("move-volume")
  .description("Move each volume that the program has on another agent there, with its data and its tasks.")
  .option("--start-empty", "let folders whose old agent does not answer start empty")
  .addHelpText("after", HELP)
  .action(applying(() => (require("./move-volumes") as typeof import("./move-volumes")).moveVolumes));
