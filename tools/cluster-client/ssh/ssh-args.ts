import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { DeployedCluster } from "../deployed-cluster";
import { proxyOption } from "./bastion";
import { bastionLogin, type Login, machineLogin } from "./login";
import { takeTurn } from "./turns";

/** Exit code of ssh itself; any other is the command's. */
export const SSH_COULD_NOT_CONNECT = 255;

/**
 * Options that override those settings of the user's ssh configuration that would change a command. The route to a host is still
 * taken from that configuration.
 */
const OWN_OPTIONS = [
  "ControlMaster=no",
  "ControlPath=none",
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
export function sshArgs(cluster: DeployedCluster, host: string): string[] {
  const { bastion } = cluster;
  const proxy =
    bastion === undefined ? [] : [proxyOption(loginArgs(cluster, bastionLogin(cluster, bastion)))];
  return loginArgs(cluster, machineLogin(cluster, host), proxy);
}

/** Folder of the recorded host keys, the same as in `lib/mesos/ssh/local-scripts/lib/host-keys.sh`. */
export function recordsFolder(): string {
  return path.join(os.homedir(), ".cdktf-mesos/known_hosts.d");
}

function loginArgs(cluster: DeployedCluster, login: Login, more: readonly string[] = []): string[] {
  const { address, port, user, keyFile, record: name } = login;
  const agent = cluster.keyAgents?.get(keyFile);
  const records = recordsFolder();
  const record = path.join(records, name);
  fs.mkdirSync(records, { recursive: true });
  takeTurn(records, name);
  const options = [
    "BatchMode=yes",
    // Without IdentitiesOnly, ssh tries the ssh-agent's key before key files.
    `IdentitiesOnly=${agent === undefined || agent.identity !== undefined ? "yes" : "no"}`,
    ...(agent === undefined ? [] : [`IdentityAgent="${agent.socket}"`]),
    ...OWN_OPTIONS,
    "ConnectTimeout=10",
    // a machine that loses power or reboots may not close its connections
    "ServerAliveInterval=15",
    "ServerAliveCountMax=4",
    "LogLevel=ERROR",
    `StrictHostKeyChecking=${fs.existsSync(record) ? "yes" : "accept-new"}`,
    `UserKnownHostsFile="${record}"`,
    `HostKeyAlias=${name}`,
    ...more,
  ];
  const all = options.flatMap((option) => ["-o", option]);
  return ["-i", agent?.identity ?? keyFile, "-p", port, ...all, `${user}@${address}`];
}
