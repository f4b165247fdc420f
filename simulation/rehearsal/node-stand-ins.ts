import * as fs from "node:fs";
import * as path from "node:path";
import type { Machine } from "./machine";
import type { Membership } from "./mesos/clusters";
import type { StandIn } from "./stand-in/stand-ins";

/** Folder with simulated versions of cloud-init, of packages and of a node's own programs, each at its path in a machine's root. */
const STAND_INS = path.join(__dirname, "node");

/** The same for the programs that only hosts of the user's own have. */
const HOST_STAND_INS = path.join(__dirname, "host");

/** Path on such a host of the script that makes it a node. */
export const ADOPT_HOST = "/opt/cdktf-mesos/bin/adopt-host";

/** Script that masters get instead of the one that reads secrets from AWS. */
export const FETCH_SECRETS = path.join(__dirname, "launcher/bin/fetch-secrets");

/** Lets deploys make a machine a node, and clean it again. Returns the program by which its scripts start and stop Mesos. */
export function standInForHost(machine: Machine, membership: Membership): StandIn {
  fs.cpSync(HOST_STAND_INS, machine.root, { recursive: true });
  return async ({ args: [verb] }) => {
    if (verb === "start") membership.start();
    else {
      membership.stop();
      // The real `remove-node` kills the tasks too.
      membership.cluster.agentDown(machine);
    }
    return 0;
  };
}

/** Makes a machine behave like a node that boots and joins, without installing or starting a node's software. */
export function standInForNode({ root, address }: Pick<Machine, "root" | "address">): void {
  fs.cpSync(STAND_INS, root, { recursive: true });
  fs.mkdirSync(`${root}/etc/cdktf-mesos`, { recursive: true });
  fs.writeFileSync(`${root}/etc/cdktf-mesos/facts.env`, `NODE_ADDRESS="${address}"\n`);
}
