import {
  type FileProvisioner,
  Fn,
  type LocalExecProvisioner,
  type RemoteExecProvisioner,
  type SSHProvisionerConnection,
  Token,
} from "cdktf";
import type { Construct } from "constructs";
import { resolvedOnce } from "../../private/resolved-once";
import { checkHostKeys, knownHosts } from "./host-keys";
import type { MesosHost } from "./mesos-host";
import { agentIdentity, needsAgent, privateKey } from "./private-key";
import type { ResolvedSshAccess } from "./ssh-access";

/** Directory on a launcher, below the home directory of the SSH user, where uploads arrive. */
export const UPLOADS = ".cdktf-mesos";

/**
 * Command that removes scripts of provisioners after an hour. Terraform leaves them behind: empty, or complete if the
 * provisioner failed. A script that still runs is not disturbed, because its shell has the file open.
 */
export const REMOVE_OLD_SCRIPTS = "find . -maxdepth 1 -name '.cdktf-mesos-*.sh' -mmin +60 -delete";

/** Provisioners that upload a local directory to a folder below `UPLOADS`, in place of an earlier upload. */
export function uploadDirectory(source: string, folder: string): (FileProvisioner | RemoteExecProvisioner)[] {
  const prepare = ["set -eu", REMOVE_OLD_SCRIPTS, `rm -rf ${folder}`, `mkdir -p -m 700 ${UPLOADS} ${folder}`];
  return [
    { type: "remote-exec", inline: prepare },
    { type: "file", source: `${source}/`, destination: folder },
  ];
}

/**
 * SSH connection of a provisioner to a node. `checkHostKeys` must run before it.
 *
 * Terraform makes the script of a provisioner writable for all users. So the script is in the home directory of the SSH
 * user, not in /tmp, which is open to all users.
 */
export function sshConnection(access: ResolvedSshAccess, machine: MesosHost): SSHProvisionerConnection {
  const { bastionHost, bastionUser = access.user, bastionPrivateKeyFile = access.privateKeyFile } = access;
  const { port = access.port, user = access.user, privateKeyFile = access.privateKeyFile } = machine;
  const bastion = {
    bastionPort: access.bastionPort,
    // Terraform's defaults are the user and the key of the machine.
    ...(bastionUser !== user && { bastionUser }),
    ...(bastionPrivateKeyFile !== privateKeyFile && {
      bastionPrivateKey: resolvedOnce(privateKey(bastionPrivateKeyFile)),
    }),
  };
  const keys = resolvedOnce(knownHosts(machine, access));
  return {
    type: "ssh",
    host: machine.host,
    user,
    port,
    hostKey: keys,
    ...credentials(privateKeyFile, bastionHost === undefined ? privateKeyFile : bastionPrivateKeyFile),
    bastionHost,
    ...(bastionHost !== undefined && { ...bastion, bastionHostKey: keys }),
    timeout: `${access.connectTimeoutSec}s`,
    scriptPath: "./.cdktf-mesos-%RAND%.sh",
  };
}

/**
 * Readable keys go without the user's ssh-agent, which may have stopped, and which Terraform would forward to the machine.
 *
 * Terraform offers a bastion without a readable key the machine's key, and then never asks the agent. So the agent must have both.
 */
function credentials(file: string, bastionFile: string): Partial<SSHProvisionerConnection> {
  const key =
    file === bastionFile ? privateKey(file) : Fn.conditional(needsAgent([bastionFile]), "", privateKey(file));
  return {
    agent: resolvedOnce(Token.asString(needsAgent([...new Set([file, bastionFile])]))),
    agentIdentity: resolvedOnce(agentIdentity(file)),
    privateKey: resolvedOnce(Token.asString(key)),
  };
}

/**
 * Provisioners for one node, with a check of its host keys before them.
 *
 * Each provisioner has its own connection. Terraform would read a connection of the whole resource before the check
 * too, and since 1.13 refuses the file with the host keys if the check then changes it.
 */
export function onNode(
  scope: Construct,
  access: ResolvedSshAccess,
  machine: MesosHost,
  provisioners: readonly (FileProvisioner | RemoteExecProvisioner)[],
): (FileProvisioner | LocalExecProvisioner | RemoteExecProvisioner)[] {
  const connection = sshConnection(access, machine);
  return [
    checkHostKeys(scope, access, [machine]),
    ...provisioners.map((provisioner) => ({ ...provisioner, connection })),
  ];
}
