/** Protects backups that a job stores on the root disk of a machine on AWS. */
import { posix } from "node:path";
import { shellWord } from "../../../lib/contracts/shell-word";
import { printable } from "../../terminal/text";
import type { DeployedCluster } from "../deployed-cluster";
import { onHost } from "../ssh/run";
import { jobFolders } from "./job-repositories";

/** Succeeds if the repository in its argument has backups, and is on the root disk. */
const IS_AT_RISK = '[ -n "$(ls "$1/snapshots")" ] && [ "$(stat -Lc %d "$1")" = "$(stat -c %d /)" ]';

/** Prints the first repository of restic on the root disk. */
const FIND =
  "sudo find / -xdev -regextype posix-extended -regex '.*/snapshots/[0-9a-f]{64}' -type f -printf %h -quit";

/**
 * A machine that does not answer is lost with its backups, and may be replaced.
 *
 * @param machines the tags `Name` of those that are to be replaced
 * @throws Error with the fix, if that would delete backups
 */
export async function refuseLostBackups(
  cluster: DeployedCluster,
  machines: readonly string[],
): Promise<void> {
  for (const volume of cluster.volumes?.filter(({ machine = "" }) => machines.includes(machine)) ?? [])
    for (const folder of await jobFolders(cluster, volume).catch(() => foundOn(cluster, volume.host))) {
      const command = `sudo sh -c ${shellWord(IS_AT_RISK)} sh ${shellWord(folder)}`;
      if ((await onHost(cluster, volume.host, command)).status !== 0) continue;
      throw new Error(
        `the backups of ${volume.name} are in ${printable(folder)} on the root disk of ${volume.agent}, and would be deleted with it. ` +
          "Set 'repository' of the VolumeBackup to a bucket, deploy, and run its job; then run this command again. " +
          "To keep the old backups too, copy that folder first. If you cannot deploy, move it to another machine instead",
      );
    }
}

/** If no master can name the repositories, the machine may still have one. */
async function foundOn(cluster: DeployedCluster, host: string): Promise<string[]> {
  const { stdout } = await onHost(cluster, host, FIND);
  return stdout === "" ? [] : [posix.dirname(stdout)];
}
