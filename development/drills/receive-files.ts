import { nodeArchive, type NodeRole } from "../../lib/mesos/node/node-files";

/** Shell commands that install the files of a role on a machine that has booted, as `Join` does. */
export function receiveFiles(role: NodeRole): string {
  return `
    printf %s ${nodeArchive(role)} >/run/node-files
    /opt/cdktf-mesos/bin/receive-files /run/node-files`;
}
