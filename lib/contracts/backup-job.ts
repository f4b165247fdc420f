/** The names that the library, the machines and the commands share for the job of a `VolumeBackup`. */

/** The name of the resource that only such jobs ask for begins with this. */
export const BACKUP_RESOURCE = "backups@";

/** The path of a repository of restic, if that is a folder on the agent. */
export function repositoryFolder(repository: string): string | undefined {
  return /^(?:local:)?(\/.*)/.exec(repository)?.[1];
}
