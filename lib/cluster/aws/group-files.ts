/** How the files of an agent get into secrets, for a group that AWS scales. Machines read them with `fetch-files`. */
import { deterministicGzip } from "../../machine/cloud-config";
import { machineText } from "../../machine/machine-text";
import { archiveOf, lean } from "../../machine/setup/machine-files";
import { scriptPath } from "../../machine/programs";

/** @see https://docs.aws.amazon.com/secretsmanager/latest/userguide/reference_limits.html */
export const SECRET_CHARACTERS = 65_536;

/** Cuts an archive in base64 into parts that each fit into a secret. */
export function archiveParts(archive: string): string[] {
  return Array.from({ length: Math.ceil(archive.length / SECRET_CHARACTERS) }, (_, index) =>
    archive.slice(index * SECRET_CHARACTERS, (index + 1) * SECRET_CHARACTERS),
  );
}

/**
 * The archive beside the passwords, in base64. A machine unpacks it and runs its `join-node`, which here fetches the parts first.
 */
export function fetcherArchive(): string {
  const content = machineText(scriptPath("agent-group/bin/fetch-files"));
  return archiveOf(
    [lean({ path: "/opt/cdktf-mesos/bin/join-node", mode: "0755", content })],
    deterministicGzip,
  );
}
