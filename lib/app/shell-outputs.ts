import type { HostCluster } from "../mesos/cluster/hosts/host-cluster";
import type { JumpHost } from "./settings/context-objects";

/** The machines of a cluster, and their user. */
type Machines = Pick<HostCluster, "masters" | "agents" | "sshUser">;

/** Variables used in the outputs; they may be tokens. */
interface ShellVariables {
  readonly sshPort: number;
}

/** Path of the key, quoted as one word for a shell. `~/` becomes `$HOME/`, because shells do not expand `~` in quotes. */
const QUOTED_KEY =
  '${startswith(var.private_key_file, "~/") ? "\\"$HOME\\"" : ""}\'${replace(trimprefix(var.private_key_file, "~"), "\'", "\'\\\\\'\'")}\'';

/** Command that opens a shell on the first master. */
export function sshLine(cluster: Omit<Machines, "agents">, { sshPort }: ShellVariables): string {
  const { host, port = sshPort, user = cluster.sshUser, privateKeyFile } = cluster.masters[0] ?? {};
  const key = privateKeyFile === undefined ? QUOTED_KEY : quotedPath(privateKeyFile);
  return `ssh -i ${key} -p ${port} ${user}@${host}`;
}

/** The same as `QUOTED_KEY` for a path that is known at synth. */
function quotedPath(file: string): string {
  return QUOTED_KEY.replace(/var\.private_key_file/g, () => JSON.stringify(file));
}

/** Command that opens a shell on the first master, through the bastion if there is one. */
export function sshLineThrough(
  bastion: JumpHost | undefined,
  cluster: Omit<Machines, "agents">,
  { sshPort }: ShellVariables,
): string {
  const line = sshLine(cluster, { sshPort });
  if (bastion === undefined) return line;
  const toBastion = sshLine({ sshUser: cluster.sshUser, masters: [bastion] }, { sshPort });
  // ProxyJump would not use the key for the bastion.
  const proxy = `'\${replace("${toBastion} -W %h:%p", "'", "'\\\\''")}'`;
  return line.replace(/^ssh /, () => `ssh -o ProxyCommand=${proxy} `);
}

/** `export` lines for `eval`, with the variable names that the guide uses. */
export function shellExports(cluster: Machines, { sshPort }: ShellVariables): string {
  const assignments = [
    `KEY=${QUOTED_KEY}`,
    `SSH_PORT=${sshPort}`,
    `MASTER=${cluster.masters[0]?.host}`,
    ...cluster.agents.map(({ host }, index) => `SLAVE${index}=${host}`),
  ];
  return assignments.map((assignment) => `export ${assignment}`).join("\n");
}

/** Part of the output about the cluster from which the command `sock-shop` learns of the bastion. */
export function bastionOutput(bastion: JumpHost | undefined, sshPort: number): Record<string, unknown> {
  if (bastion === undefined) return {};
  const { host, port = sshPort, user, privateKeyFile: key_file } = bastion;
  return { bastion: { host, port, user, key_file } };
}
