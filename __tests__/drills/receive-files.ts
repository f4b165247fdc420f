import { archiveParts } from "../../lib/cluster/aws/group-files";
import { nodeArchive, type NodeRole } from "../../lib/machine/setup/machine-files";

/** Shell commands that install files on a machine that has booted, as `Join` does. The script's arguments after the first have them. */
export const RECEIVE_FILES = `
    printf %s "\${@:2}" >/run/node-files
    /opt/cdktf-mesos/bin/receive-files /run/node-files`;

/** The files of a role in several arguments, because Linux allows 128 KiB for each. */
export function fileArguments(role: NodeRole): string[] {
  return archiveParts(nodeArchive(role));
}
