import { spawnSync } from "node:child_process";
import { Command } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import { resolveMachine } from "../../client/cluster/nodes";
import { explainFailedSsh } from "../../client/cluster/ssh/changed-host-key";
import { SSH_COULD_NOT_CONNECT, sshArgs } from "../../client/cluster/ssh/ssh-args";
import { WHERE_TO_RUN } from "../command-line/help";

const HELP = `
On the leading master, sudo journalctl -u mesos-launcher shows the launcher's
log, and sudo /opt/cdktf-mesos/launcher/bin/status prints all tasks as JSON.
${WHERE_TO_RUN}

Exit codes:
  0 to 254  that of the command or shell; also 2 if there is no such machine
  255       the machine could not be reached`;

export const command: Command = new Command("ssh")
  .description("Open a shell on a machine, or run a command there.")
  .argument("<machine>", "its name, such as master-1 or agent-2, or its address")
  .argument("[command...]", "put -- before a command with options")
  .addHelpText("after", HELP)
  .action(async (node: string, args: string[]) => {
    const deployed = await cluster();
    const login = sshArgs(deployed, await resolveMachine(deployed, node), "own");
    // The arguments may be options of ssh, such as -L.
    const { status } = spawnSync("ssh", [...login, ...args], { stdio: "inherit" });
    if (status === SSH_COULD_NOT_CONNECT) explainFailedSsh(login);
    process.exitCode = status ?? 2;
  });
