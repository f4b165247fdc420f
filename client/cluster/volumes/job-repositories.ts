/** The repositories of deployed `VolumeBackup` jobs. restic runs on the agent, because only that may have their paths, keys and network. */
import { text } from "node:stream/consumers";
import { repositoryFolder } from "../../../lib/contracts/backup-job";
import type { BackupCommand, BackupVariable } from "../../../machines/protocol/requests/reports";
import type { DeployedCluster } from "../deployed-cluster";
import { requestAny } from "../launcher";
import { noneWithoutLauncher } from "../not-deployed";
import { Interrupted, outputOf, ProgramError } from "../ssh/stream";
import type { DeployedVolume } from "./deployed-volumes";
import type { Repository } from "./restic";
import { isOneAgent, startVolumeData, unpack } from "./volume-data";

/** The repository of each job that backs up a volume. */
export async function jobRepositories(
  cluster: DeployedCluster,
  volume: DeployedVolume,
): Promise<Repository[]> {
  return (await jobCommands(cluster, volume)).map((command) => onAgent(cluster, volume, command));
}

/** The paths of those that are folders on the volume's agent. */
export async function jobFolders(cluster: DeployedCluster, volume: DeployedVolume): Promise<string[]> {
  return (await jobCommands(cluster, volume))
    .flatMap(({ environment }) => environment.variables)
    .flatMap((one) => (one.name === "RESTIC_REPOSITORY" && repositoryFolder(valueOf(one))) || []);
}

function jobCommands(cluster: DeployedCluster, { folder }: DeployedVolume): Promise<BackupCommand[]> {
  return requestAny(cluster, "backup-jobs", { folder }).catch(noneWithoutLauncher);
}

function onAgent(cluster: DeployedCluster, { host }: DeployedVolume, command: BackupCommand): Repository {
  const variables = command.environment.variables.filter(({ name }) => /^[a-z_]\w*$/i.test(name));
  // The agent asks for the credentials of the job's IAM role by this name.
  variables.push({ name: "CDKTF_MESOS_BACKUP_JOB", value: command.hasRole ? command.arguments[3] : "" });
  const address = variables.find(({ name }) => name === "RESTIC_REPOSITORY")?.value ?? "the repository";
  async function* run(...args: string[]): AsyncGenerator<Buffer> {
    const script = startVolumeData(cluster, host, ...args);
    script.input.write(variables.map((one) => `${one.name}=${valueOf(one)}\0`).join(""));
    try {
      yield* outputOf(script);
    } catch (error) {
      if (error instanceof Interrupted) throw error;
      const { message, exitCode } = error as ProgramError;
      throw new ProgramError(withoutSecrets(message, variables), exitCode);
    }
  }
  return {
    title: `${address} of the job ${command.arguments[3]}`,
    read: (...args) => text(run("restic", ...args)),
    async unpack(target, volume, ...args) {
      if (isOneAgent([cluster, host], [target, volume.host]))
        await text(run("fetch", volume.folder, volume.operation, ...args));
      else await unpack(target, volume, run("restic", ...args));
    },
  };
}

function valueOf({ value = "", secret }: BackupVariable): string {
  return secret === undefined ? value : Buffer.from(secret.value.data, "base64").toString();
}

function withoutSecrets(message: string, variables: readonly BackupVariable[]): string {
  return variables
    .filter((one) => one.secret !== undefined && valueOf(one) !== "")
    .reduce((rest, one) => rest.replaceAll(valueOf(one), `[${one.name}]`), message)
    .replace(/\/\/[^/\s]*@/g, "//");
}
