import type { Command } from "commander";
import { WHERE_TO_RUN } from "../../command-line/help";
import { collect } from "../../command-line/parsers";
import { applying, phasedCommand } from "../../command-line/deploy-options";

const HELP = `
It creates a secret, saves it in secrets.auto.tfvars, and sends all machines the
passwords that are derived from it. You do not need the old secret. All services
stop meanwhile, so it asks first. After a failure or Ctrl-C, run it again.
Your SSH key and the secrets of your own tasks stay as they are.

Examples:
  npx cdktf-mesos change-passwords
  npx cdktf-mesos change-passwords --skip agent-2   # a machine that is down
  npx cdktf-mesos change-passwords --keep-secret    # after you have changed tls
${WHERE_TO_RUN}

Exit codes:
  0    the machines have the passwords, and the services are healthy again
  1    they have them, but a service is unhealthy, or a group that AWS scales
       still needs new machines
  2    the command failed, or you did not confirm
  130  you pressed Ctrl-C`;

export const command: Command = phasedCommand("change-passwords")
  .description("Change the passwords of Mesos, ZooKeeper, Weave and the routers.")
  .option("--keep-secret", "create no secret; send the one that a deploy would use")
  .option("--skip <machine>", "leave out a machine that is down; may be given several times", collect)
  .addHelpText("after", HELP)
  .action(
    applying(() => (require("./change-passwords") as typeof import("./change-passwords")).changePasswords),
  );
