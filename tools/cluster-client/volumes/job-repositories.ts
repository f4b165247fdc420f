/** The repositories of deployed `VolumeBackup` jobs. restic runs on the agent, because only that may have their paths, keys and network. */
import { text } from "node:stream/consumers";
import type { ContainerSpec } from "../../../lib/contracts/container-spec";
import { repositoryFolder } from "../../../lib/contracts/backup-job";
import { shellWord } from "../../terminal/shell-word";
import type { DeployedCluster } from "../deployed-cluster";
import { LAUNCHER_DIRECTORY } from "../launcher-directory";
import { onMaster } from "../ssh/run";
import { Interrupted, outputOf } from "../ssh/stream";
import type { DeployedVolume } from "./deployed-volumes";
import type { Repository } from "./restic";
import { requireWhole, startVolumeData } from "./volume-data";

/** The command in the installed definition of a job. */
interface JobCommand {
  /** Those of the script `back-up-volume`, after its path. */
  readonly arguments: readonly string[];
  readonly environment: { readonly variables: readonly Variable[] };
  readonly hasRole: boolean;
}

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly secret?: { readonly value: { readonly data: string } };
}

/** Prints the definitions of jobs that contain a text, with their secrets. Its arguments are the launcher's directory and that text. */
const DEFINITIONS =
  'for file in "$1"/jobs/*.json; do grep -qsF "$2" "$file" || continue; ' +
  `if grep -q '"REFERENCE"' "$file"; then "$1/bin/fetch-secrets" "$(basename "$file" .json)" "$file"; else cat "$file"; fi; done`;

/** The repository of each job that backs up a volume. */
export function jobRepositories(cluster: DeployedCluster, volume: DeployedVolume): Repository[] {
  return jobCommands(cluster, volume).map((command) => onAgent(cluster, volume, command));
}

/** The paths of those that are folders on the volume's agent. */
export function jobFolders(cluster: DeployedCluster, volume: DeployedVolume): string[] {
  return jobCommands(cluster, volume)
    .flatMap(({ environment }) => environment.variables)
    .flatMap((one) => (one.name === "RESTIC_REPOSITORY" && repositoryFolder(valueOf(one))) || []);
}

function jobCommands(cluster: DeployedCluster, volume: DeployedVolume): JobCommand[] {
  const mark = shellWord(`/back-up-volume","${volume.folder}",`);
  const { stdout } = onMaster(
    cluster,
    `sudo sh -ec ${shellWord(DEFINITIONS)} sh ${LAUNCHER_DIRECTORY} ${mark}`,
  );
  return stdout.split("\n").filter(Boolean).map(commandIn);
}

function commandIn(definition: string): JobCommand {
  try {
    const info = JSON.parse(definition) as { command: JobCommand; container_spec?: ContainerSpec };
    return { ...info.command, hasRole: info.container_spec?.role !== undefined };
  } catch {
    // The error would quote the text, with its secrets.
    throw new Error("the definition of a backup job is damaged; name its repository with --from");
  }
}

function onAgent(cluster: DeployedCluster, { host }: DeployedVolume, command: JobCommand): Repository {
  const variables = command.environment.variables.filter(({ name }) => /^[a-z_]\w*$/i.test(name));
  // The agent asks for the credentials of the job's IAM role by this name.
  variables.push({ name: "CDKTF_MESOS_BACKUP_JOB", value: command.hasRole ? command.arguments[3] : "" });
  const address = variables.find(({ name }) => name === "RESTIC_REPOSITORY")?.value ?? "the repository";
  const run = async (...args: string[]): Promise<string> => {
    const script = startVolumeData(cluster, host, ...args);
    script.input.write(variables.map((one) => `${one.name}=${valueOf(one)}\0`).join(""));
    return text(outputOf(script)).catch((error: Error) => {
      throw error instanceof Interrupted ? error : new Error(withoutSecrets(error.message, variables));
    });
  };
  return {
    title: `${address} of the job ${command.arguments[3]}`,
    read: (...args) => run("restic", ...args),
    unpack: async (_, volume, ...args) =>
      requireWhole(volume, await run("fetch", volume.folder, volume.operation, ...args)),
  };
}

function valueOf({ value = "", secret }: Variable): string {
  return secret === undefined ? value : Buffer.from(secret.value.data, "base64").toString();
}

function withoutSecrets(message: string, variables: readonly Variable[]): string {
  return variables
    .filter((one) => one.secret !== undefined && valueOf(one) !== "")
    .reduce((rest, one) => rest.replaceAll(valueOf(one), `[${one.name}]`), message)
    .replace(/\/\/[^/\s]*@/g, "//");
}
