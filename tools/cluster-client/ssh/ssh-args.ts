import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { HOST_KEYS_FOLDER } from "../../../lib/contracts/file-paths";
import type { DeployedCluster } from "../deployed-cluster";
import { proxyOption } from "./bastion";
import { bastionLogin, type Login, machineLogin } from "./login";
import { type Sharing, sharingOptions } from "./sharing";
import { takeTurn } from "./turns";

/** Exit code of ssh itself; any other is the command's. */
export const SSH_COULD_NOT_CONNECT = 255;

/**
 * Options that override those settings of the user's ssh configuration that would change a command. The route to a host is still
 * taken from that configuration.
 */
const OWN_OPTIONS = [
  "RemoteCommand=none",
  "RequestTTY=auto",
  "PermitLocalCommand=no",
  "ForwardAgent=no",
  "GlobalKnownHostsFile=/dev/null",
];

/**
 * Arguments for ssh. Use them at once, because this waits for a turn if the host limits connections. The host's key is checked
 * against the one recorded by Terraform or at our first connection.
 */
export function sshArgs(cluster: DeployedCluster, host: string, sharing: Sharing = "join"): string[] {
  const machine = machineLogin(cluster, host);
  const bastion = cluster.bastion && bastionLogin(cluster, cluster.bastion);
  const isDirect = bastion === undefined || isSameServer(bastion, machine);
  return loginArgs(
    cluster,
    machine,
    sharing,
    isDirect ? [] : [proxyOption(loginArgs(cluster, bastion, sharing))],
  );
}

/**
 * Whether a direct login is the same as the one to the bastion, including the check of its host key. An address on loopback means another
 * machine on the bastion than here, and another user or key may be allowed only from inside.
 */
function isSameServer(bastion: Login, machine: Login): boolean {
  return (
    !/^(?:localhost$|127\.|::1$)/.test(machine.address) &&
    (["address", "port", "user", "keyFile"] as const).every((part) => bastion[part] === machine[part]) &&
    hostKeysOf(machine).some((key) => hostKeysOf(bastion).includes(key))
  );
}

function hostKeysOf({ record }: Login): string[] {
  const file = path.join(recordsFolder(), record);
  return fs.existsSync(file) ? (fs.readFileSync(file, "utf8").match(/ AAAA\S+/g) ?? []) : [];
}

/** Folder of the recorded host keys. */
export function recordsFolder(): string {
  return path.join(os.homedir(), HOST_KEYS_FOLDER);
}

function loginArgs(
  cluster: DeployedCluster,
  login: Login,
  sharing: Sharing,
  more: readonly string[] = [],
): string[] {
  const { address, port, user, keyFile, record: name } = login;
  const agent = cluster.keyAgents?.get(keyFile);
  const records = recordsFolder();
  const record = path.join(records, name);
  fs.mkdirSync(records, { recursive: true });
  const isRecorded = fs.existsSync(record);
  // Only a new login records a host key.
  const shared = sharingOptions(login, isRecorded ? sharing : "own");
  if (!shared.isOpen) takeTurn(records, name);
  const options = [
    "BatchMode=yes",
    // Without IdentitiesOnly, ssh tries the ssh-agent's key before key files.
    `IdentitiesOnly=${agent === undefined || agent.identity !== undefined ? "yes" : "no"}`,
    ...(agent === undefined ? [] : [`IdentityAgent="${agent.socket}"`]),
    ...shared.options,
    ...OWN_OPTIONS,
    "ConnectTimeout=10",
    // a machine that loses power or reboots may not close its connections
    "ServerAliveInterval=15",
    "ServerAliveCountMax=4",
    "LogLevel=ERROR",
    `StrictHostKeyChecking=${isRecorded ? "yes" : "accept-new"}`,
    `UserKnownHostsFile="${record}"`,
    `HostKeyAlias=${name}`,
    ...more,
  ];
  const all = options.flatMap((option) => ["-o", option]);
  return ["-i", agent?.identity ?? keyFile, "-p", port, ...all, `${user}@${address}`];
}
