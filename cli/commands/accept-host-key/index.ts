import { createRequire } from "node:module";
import { Command, InvalidArgumentError } from "commander";
import { WHERE_TO_RUN } from "../../command-line/help";
import type { AcceptOptions } from "./accept-host-key";

const require = createRequire(__filename);

const HELP = `
It shows the recorded and the new fingerprint and how to check it, and asks. It
does not log in to the machine, and changes only the record on this computer.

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

export const command: Command = new Command("accept-host-key")
  .description("Trust the new SSH host key of a machine.")
  .argument("[machine]", "master-1, agent-2, bastion, an address, or the name in the error (default: all)")
  .option("--fingerprint <SHA256:…>", "do not ask; accept only the key with this fingerprint", fingerprint)
  .option("--address <host[:port]>", "where a machine answers that is not deployed yet", address)
  .addHelpText("after", HELP)
  .action((machine: string | undefined, options: AcceptOptions) =>
    (require("./accept-host-key") as typeof import("./accept-host-key")).acceptHostKeys(machine, options),
  );

/** Also takes a whole line of `ssh-keygen -l`. */
export function fingerprint(text: string): string {
  const hash = /(?:^|SHA256:)([A-Za-z0-9+/]{43})(?![A-Za-z0-9+/])/.exec(text)?.[1];
  if (hash !== undefined) return `SHA256:${hash}`;
  throw new InvalidArgumentError("It must be SHA256: and 43 characters, as ssh-keygen -l prints it.");
}

function address(text: string): AcceptOptions["address"] {
  const [, host, port = "22"] = /^(\w[\w.-]*)(?::(\d{1,5}))?$/.exec(text) ?? [];
  if (host !== undefined) return { host, port };
  throw new InvalidArgumentError(
    "It must be a name or an IPv4 address, with an optional port: 192.0.2.11:2222.",
  );
}
