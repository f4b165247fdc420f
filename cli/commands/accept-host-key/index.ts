import { Command } from "commander";
import { WHERE_TO_RUN } from "../../command-line/help";
import { fingerprint, parser } from "../../command-line/parsers";
import { acceptHostKeys } from "./accept-host-key";

const HELP = `
It shows the recorded and the new fingerprint and how to check it, and asks. It
does not log in to the machine, and changes only the record on this computer.

With --address, name the machine as the program will: an EC2 instance by its
id, a bastion as ADDRESS:PORT, and a host by its name, or else its address. Add
_INSTANCEID for a host of your own with an instanceId, and for existing masters
that share one.

Examples:
  npx cdktf-mesos accept-host-key            # checks all machines
  npx cdktf-mesos accept-host-key agent-2
  npx cdktf-mesos accept-host-key agent-2 --fingerprint SHA256:…
  npx cdktf-mesos accept-host-key web1 --address 192.0.2.11   # before a deploy
${WHERE_TO_RUN}

Exit codes:
  0  the key is recorded, or was already
  2  the machine does not answer or has another fingerprint, you did not
     confirm, or an argument is wrong`;

const address = parser("a name or an IPv4 address, with an optional port: 192.0.2.11:2222", (text) => {
  const [, host, port = "22"] = /^(\w[\w.-]*)(?::(\d{1,5}))?$/.exec(text) ?? [];
  return host === undefined ? undefined : { host, port };
});

export const command: Command = new Command("accept-host-key")
  .description("Trust the new SSH host key of a machine.")
  .argument("[machine]", "master-1, agent-2, bastion, an address, or the name in the error (default: all)")
  .option("--fingerprint <SHA256:…>", "do not ask; accept only the key with this fingerprint", fingerprint)
  .option("--address <host[:port]>", "where a machine answers that is not deployed yet", address)
  .addHelpText("after", HELP)
  .action(acceptHostKeys);
