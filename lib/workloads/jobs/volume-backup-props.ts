import type { ITerraformDependable } from "cdktf";
import type { ITaskRole } from "../../task/properties/i-task-role";
import type { TaskLink } from "../../task/properties/task-link";
import type { TaskSecret } from "../../task/properties/task-secret";
import type { IVolume } from "../../task/volumes/volume";

/** Properties for `VolumeBackup`. */
export interface VolumeBackupProps {
  /** The volume, from `addVolume` of a cluster in the same stack. */
  readonly volume: IVolume;
  /** When it is backed up, as for a `MesosJob`: `03:00` for every night, or `hourly`. One that is never due is refused, except 30 February. */
  readonly schedule: string;
  /** Time zone of the schedule, like `Europe/Berlin` or `UTC`. */
  readonly timeZone: string;
  /**
   * Number of this job's backups to keep, from 1 to 100000. Each run deletes older ones, but none that you have made by hand, and
   * none of an earlier volume of the same name.
   *
   * The job's backups have the tag `scheduled:JOB`. If you remove the job, they stay.
   *
   * A bucket with versioning, such as any at Backblaze B2, frees their space only if a lifecycle rule deletes old versions.
   */
  readonly keep: number;
  /**
   * Repository of restic, as the volume's agent reaches it, like `s3:s3.amazonaws.com/BUCKET` or `sftp:me@nas:/backups`. The deploy
   * creates it. Several volumes may share one.
   *
   * If another agent locks it for five minutes, a run stores its backup but fails, so give large volumes different times. A bucket needs a
   * `role`, or an access key in `secrets`.
   *
   * @default - `RESTIC_REPOSITORY` in `secrets`, which is the place for an address with a password in it
   * @see https://restic.readthedocs.io/en/stable/030_preparing_a_new_repo.html
   */
  readonly repository?: string;
  /** Password with which restic encrypts the repository. Keep it outside the cluster too: nobody can read a backup without it. */
  readonly password: TaskSecret;
  /**
   * More environment variables of restic, like `AWS_DEFAULT_REGION`.
   *
   * @default - none
   */
  readonly environment?: Record<string, string>;
  /**
   * Those with secret values, like `AWS_SECRET_ACCESS_KEY`.
   *
   * @default - none
   */
  readonly secrets?: Record<string, TaskSecret>;
  /**
   * URL that gets a POST request after each successful run, like that of a check at healthchecks.io. That service alerts you when the
   * requests stop, because backups fail or the server is down.
   *
   * @default - none
   */
  readonly heartbeatUrl?: TaskSecret;
  /**
   * Version of the password and the secrets, any text. Change it to upload the current values of ephemeral resources.
   *
   * @default - none
   */
  readonly secretsVersion?: string;
  /**
   * IAM role with which restic reaches a bucket of Amazon S3, for a cluster on AWS. It needs `s3:ListBucket` and `s3:GetBucketLocation` for
   * the bucket, and `s3:GetObject`, `s3:PutObject` and `s3:DeleteObject` for its objects.
   *
   * @default - none
   */
  readonly role?: ITaskRole;
  /**
   * A link to the task that serves the repository, if that is a protected task of the cluster.
   *
   * @default - none
   */
  readonly links?: TaskLink[];
  /**
   * Resources, data sources and modules that a deploy completes before it installs the job, such as the repository's bucket.
   *
   * @default - none
   */
  readonly dependsOn?: ITerraformDependable[];
  /**
   * Name of the job. No other job or task may have it.
   *
   * @default - `backup-` and the name of the volume
   */
  readonly jobName?: string;
  /**
   * Time after which the agent kills a try, in seconds, from 1 to 604800. It includes the wait for other backups.
   *
   * @default 3600
   */
  readonly timeLimitSec?: number;
  /**
   * Number of tries before a run has failed, from 1 to 100.
   *
   * @default 3
   */
  readonly tries?: number;
  /**
   * CPUs that the job needs free on the volume's agent.
   *
   * @default 0.1
   */
  readonly cpus?: number;
  /**
   * Memory that the job needs free on that agent, in MiB.
   *
   * @default 128
   */
  readonly memoryMiB?: number;
  /**
   * Hard memory limit of the job, in MiB. restic needs more as its repository grows.
   *
   * @default - `memoryMiB` if you set that, else 512
   */
  readonly memoryLimitMiB?: number;
}
