/** Finds the address from which the user will open the page. */
import { isIPv4 } from "node:net";
import { network } from "./cluster-options";
import { answerTo, type Surroundings } from "./surroundings";

/** The networks of RFC 1918, and that of RFC 6598, which VPNs use. */
export const PRIVATE_NETWORKS = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10"];

const PRIVATE_ADDRESS =
  /^(?:10|127|172\.(?:1[6-9]|2\d|3[01])|192\.168|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\./;

const PRIVATE_NAME = /^[^.]+$|\.(?:local|lan|internal|home\.arpa|ts\.net)$/;

const ADDRESS_SERVICE = "https://checkip.amazonaws.com";

/** Whether an address or a name belongs to a private network. */
export function isPrivate(host: string): boolean {
  return (isIPv4(host) ? PRIVATE_ADDRESS : PRIVATE_NAME).test(host);
}

/** The public address of this computer, as a list of one network. On a terminal, the user confirms it. */
export async function publicAddress(around: Surroundings): Promise<string[] | undefined> {
  around.print(`asking ${ADDRESS_SERVICE} for your address`);
  const options = ["-4", "--fail", "--silent", "--max-time", "4"];
  const { stdout } = await around.run("curl", [...options, ADDRESS_SERVICE]);
  const found = isIPv4(stdout.trim()) ? network(stdout.trim()) : undefined;
  const address = await answerTo("Your public address or network", found, network, around);
  return address === undefined ? undefined : [address];
}
