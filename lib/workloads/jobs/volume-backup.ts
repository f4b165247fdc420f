import { Annotations, type ITerraformDependable, TerraformStack, Token } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { checkedProps } from "../../private/checked-props";
import { fqnOf } from "../../private/dependable";
import { type PropertyKinds, validateKinds } from "../../private/property-kinds";
import type { IMesosCluster } from "../../task/i-mesos-cluster";
import { requireOwnName } from "../../private/environments";
import { withOwnNames } from "../../task/properties/environment-rules";
import { TaskRegistry } from "../../deployment/task-registry";
import { repositoryFolder } from "../../contracts/backup-job";
import { wholeNumber } from "../../task/properties/number-checks";
import { Protection } from "../../task/properties/protection-options";
import { TaskSecret } from "../../task/properties/task-secret";
import { validateTexts } from "../../task/properties/text-checks";
import type { IVolume } from "../../task/volumes/volume";
import { VolumeHost } from "../../task/volumes/volume-host";
import { installJob } from "./install-job";
import { jobSpec, specOfJob } from "./job-spec";
import { requireDueBackup } from "./schedule-checks";
import type { VolumeBackupProps } from "./volume-backup-props";
import { withSecretHashes } from "../../deployment/terraform-secrets";

const REQUIRED: PropertyKinds<VolumeBackupProps> = {
  volume: "object",
  schedule: "text",
  timeZone: "text",
  keep: "number",
  password: "object",
};

const OPTIONAL: PropertyKinds<VolumeBackupProps> = {
  repository: "text",
  environment: "object",
  secrets: "object",
  secretsVersion: "text",
  jobName: "text",
  timeLimitSec: "number",
  tries: "number",
  cpus: "number",
  memoryMiB: "number",
  links: "objects",
  heartbeatUrl: "object",
  memoryLimitMiB: "number",
  dependsOn: "objects",
  role: "object",
};

/** The script of the job, on the agent. */
const SCRIPT = `${VolumeHost.ROOT}/backups/bin/back-up-volume`;

/** restic takes about 80 MiB with a small repository, and more as its index grows. */
const [RESERVED_MIB, LIMIT_MIB] = [128, 512];

/** Seconds between the times at which two agents may create a repository. */
const CREATION_SEC = 30;

/**
 * A job that backs up a volume with restic on a schedule, and keeps a number of backups. `cdktf-mesos restore` puts one back.
 *
 * The volume's tasks pause while its agent writes a local copy, so each backup has the data of one moment. If the agent lacks space for
 * that, they pause for the whole transfer.
 *
 * A deploy fails if a new or changed job has no capacity to run, or cannot open its repository and write to it.
 *
 * A run that is killed leaves no backup that counts. It may leave a lock, which blocks backups, but not restores, for 30 minutes.
 */
export class VolumeBackup extends Construct implements ITerraformDependable {
  /** Name of the job. */
  public readonly jobName: string;
  /** For cdktf: an element with the backup in `dependsOn` waits until its job is installed. */
  public readonly fqn: string;

  constructor(scope: Construct, id: string, props: VolumeBackupProps) {
    super(scope, id);
    // first, as the next check would print a URL that is given as text
    if (props?.heartbeatUrl !== undefined) requireSecret(this, "heartbeatUrl", props.heartbeatUrl);
    validateKinds(this, props, { required: REQUIRED, optional: OPTIONAL });
    props = checkedProps(this, "VolumeBackupProps", props);
    const { volume, keep, repository, password, heartbeatUrl, ...shared } = props;
    const agent = agentOf(this, volume);
    wholeNumber(1, 100_000)(this, "keep", keep);
    validatePassword(this, props);
    validateRepository(this, props);
    if (agent.isOnAws) warnOfRootDisk(this, repository);
    if (repository !== undefined) requireOwnName(this, "repository", repository);

    const { cluster, folder, resource } = volume._place;
    const jobName = props.jobName ?? `backup-${volume.volumeName}`;
    const own = withOwnNames(this, { ...shared, cluster: cluster as IMesosCluster, jobName });
    this.jobName = own.jobName;
    const backups = agent.allowBackups(volume, TaskRegistry.of(own.cluster).shared.mirror);
    const job = jobSpec(this, {
      ...own,
      image: "none",
      tries: props.tries ?? 3,
      cpus: props.cpus ?? 0.1,
      memoryMiB: props.memoryMiB ?? RESERVED_MIB,
      memoryLimitMiB: props.memoryLimitMiB ?? (props.memoryMiB === undefined ? LIMIT_MIB : undefined),
      // It is a script of the agent, without a container.
      protection: Protection.OFF,
      // for the script to remove its lock from the repository
      killGraceSec: 30,
      command: [SCRIPT, folder, resource, this.jobName, `${keep}`, `${backups.rank * CREATION_SEC}`],
      environment: {
        ...props.environment,
        ...(repository !== undefined && { RESTIC_REPOSITORY: repository }),
      },
      secrets: {
        ...props.secrets,
        RESTIC_PASSWORD: password,
        ...(heartbeatUrl && { BACKUP_HEARTBEAT_URL: heartbeatUrl }),
      },
    });
    requireDueBackup(this, props.schedule, job.schedule);
    const spec = withSecretHashes(this, job.task, specOfJob(job));
    installJob(this, job, { ...spec, image: undefined, agentResource: backups.resource }, { agent, folder });
    TaskRegistry.of(cluster as IMesosCluster).policies.setOrigin(this.jobName, { place: "the VolumeBackup" });
    this.fqn = fqnOf(this);
  }
}

function agentOf(scope: Construct, volume: IVolume): VolumeHost {
  const place = (volume as Partial<IVolume>)._place;
  if (place === undefined) {
    throw new ValidationError(
      scope,
      "'volume' must be a Volume or a result of addVolume, got something else",
    );
  }
  if (place.agent !== undefined && TerraformStack.of(volume) === TerraformStack.of(scope)) return place.agent;
  throw new ValidationError(
    scope,
    `'volume' must be added in this stack, got "${volume.volumeId}" of another one; ` +
      "declare the backup in the stack that declares the volume",
  );
}

function requireSecret(scope: Construct, property: string, secret: TaskSecret): void {
  if (secret instanceof TaskSecret && (secret._stored || Token.isUnresolved(secret._value))) return;
  throw new ValidationError(
    scope,
    `'${property}' must be a TaskSecret that the configuration does not contain, got something else; use a variable`,
  );
}

function validatePassword(scope: Construct, { password, environment, secrets }: VolumeBackupProps): void {
  requireSecret(scope, "password", password);
  for (const [property, variables] of Object.entries({ environment, secrets })) {
    const other = Object.keys(variables ?? {}).find((name) =>
      /^RESTIC_PASSWORD(?:_FILE|_COMMAND)?$/.test(name),
    );
    if (other === undefined) continue;
    throw new ValidationError(scope, `'${property}' must not have "${other}"; 'password' sets the password`);
  }
}

/** A synth cannot see whether the user has mounted another disk there. `renew` and `replace` can, and refuse to delete backups. */
function warnOfRootDisk(scope: Construct, repository = ""): void {
  if (repositoryFolder(repository) === undefined) return;
  Annotations.of(scope).addWarning(
    `'repository' is a folder on the volume's machine, got ${JSON.stringify(repository)}; unless you mount another disk there, ` +
      'the backups are lost with the machine, and renew refuses to replace it. Use a bucket, like "s3:s3.amazonaws.com/BUCKET"',
  );
}

/** Errors leave out an address that may have a password. */
function validateRepository(scope: Construct, { repository, environment, secrets }: VolumeBackupProps): void {
  const refuse = (message: string) => new ValidationError(scope, message);
  if (environment?.RESTIC_REPOSITORY !== undefined) {
    throw refuse(`'environment' must not have "RESTIC_REPOSITORY"; use 'repository'`);
  }
  if ((repository === undefined) === (secrets?.RESTIC_REPOSITORY === undefined)) {
    const got = repository === undefined ? "neither" : "both";
    throw refuse(`exactly one of 'repository' and 'secrets.RESTIC_REPOSITORY' must be given, got ${got}`);
  }
  if (repository === undefined) return;
  if (/\/\/[^/:]*:[^/]*@/.test(repository)) {
    throw refuse(
      "'repository' must not contain a password, which would end up in the configuration; give the address as RESTIC_REPOSITORY in 'secrets'",
    );
  }
  validateTexts(scope, "repository", [repository]);
  // A relative path would be in the sandbox of the run, which Mesos deletes.
  if (Token.isUnresolved(repository) || /^(?:(?:local:)?\/|(?!local:)[a-z][a-z0-9]+:.)/.test(repository))
    return;
  throw refuse(
    `'repository' must be an address for restic or an absolute path, got ${JSON.stringify(repository)}; ` +
      'write it like "s3:s3.amazonaws.com/BUCKET" or "sftp:me@nas:/backups"',
  );
}
