import {
  type FileProvisioner,
  Fn,
  type LocalExecProvisioner,
  type RemoteExecProvisioner,
  type SSHProvisionerConnection,
  Token,
} from "cdktf";
import type { Construct } from "constructs";
import { resolvedOnce } from "../private/resolved-once";
import { knownHosts } from "./host-keys";
import { otherKeyFiles } from "./host-logins";
import type { MesosHost } from "./mesos-host";
import { agentIdentity, needsAgent, privateKey } from "./private-key";
import type { ResolvedSshAccess } from "./ssh-access";
import { localProvisioner, provisionerAccess } from "./provisioner";

/** Directory on a launcher, below the home directory of the SSH user, where uploads arrive. */
export const UPLOADS = ".cdktf-mesos";

/**
 * Command that removes scripts of provisioners after an hour. Terraform leaves them behind: empty, or complete if the
 * provisioner failed. A script that still runs is not disturbed, because its shell has the file open.
 */
export const REMOVE_OLD_SCRIPTS = "find . -maxdepth 1 -name '.cdktf-mesos-*.sh' -mmin +60 -delete";

/**
 * A provisioner that needs no login of its own, unlike Terraform's: `on-node` runs it on a shared connection.
 *
 * It must have no secrets. Its commands are single lines of sh, and the first failure ends it. They must be safe to repeat, and to go on after
 * Ctrl-C, because they have no terminal.
 */
export interface SharedProvisioner {
  readonly type: "shared";
  readonly before?: readonly string[];
  /** Files and folders in the stack's folder, with destinations below `UPLOADS`. */
  readonly files?: readonly { readonly source: string; readonly destination: string }[];
  readonly after?: readonly string[];
}

/** A provisioner on a machine. */
export type MachineProvisioner =
  FileProvisioner | LocalExecProvisioner | RemoteExecProvisioner | SharedProvisioner;

/** Commands that create a folder below `UPLOADS`, in place of an earlier upload. */
export function emptyFolder(folder: string): string[] {
  return [REMOVE_OLD_SCRIPTS, `rm -rf ${folder}`, `mkdir -p -m 700 ${UPLOADS} ${folder}`];
}

/** The provisioner that uploads a local directory to such a folder, with more files and commands if there are any. */
export function uploadDirectory(
  source: string,
  folder: string,
  { files = [], after }: Pick<SharedProvisioner, "files" | "after"> = {},
): SharedProvisioner {
  return {
    type: "shared",
    before: emptyFolder(folder),
    files: [{ source, destination: folder }, ...files],
    after,
  };
}

/**
 * SSH connection of a provisioner to a node. `check-host-keys` must run before it.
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
 * Readable keys go without the user's ssh-agent, which may have stopped, and which Terraform would forward to the machine. No setting
 * turns that off, so `check-host-keys` refuses an agent with other keys than the cluster's.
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
 * Each of Terraform's own has its connection. Terraform would read a connection of the whole resource before the check
 * too, and since 1.13 refuses the file with the host keys if the check then changes it.
 */
export function onNode(
  scope: Construct,
  access: ResolvedSshAccess,
  machine: MesosHost,
  provisioners: readonly MachineProvisioner[],
): (FileProvisioner | LocalExecProvisioner | RemoteExecProvisioner)[] {
  const connection = sshConnection(access, machine);
  const shared = ({ before = [], files = [], after = [] }: SharedProvisioner) =>
    localProvisioner(scope, "on-node", {
      access: provisionerAccess(access, [machine]),
      before,
      files: files.map(({ source, destination }) => ({
        source,
        destination: destination.slice(UPLOADS.length + 1),
      })),
      after,
    });
  const otherKeys = otherKeyFiles(access);
  return [
    // It records them if none are known.
    localProvisioner(scope, "check-host-keys", {
      access: provisionerAccess(access, [machine]),
      ...(otherKeys.length > 0 && { otherKeys }),
    }),
    ...provisioners.map((provisioner) => {
      if (provisioner.type === "shared") return shared(provisioner);
      return provisioner.type === "local-exec" ? provisioner : { ...provisioner, connection };
    }),
  ];
}

/** A provisioner that runs commands until one fails. */
export function remote(...commands: string[]): RemoteExecProvisioner {
  return { type: "remote-exec", inline: ["set -eu", ...commands] };
}
