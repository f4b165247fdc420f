/** The nightly backup of a new project. */
import * as fs from "node:fs";
import { exists } from "../../lib/contracts/existence";
import type { BackupPlan } from "./cluster-plan";
import { newPassword, SECRETS_FILE } from "./secrets";

/** The variables with which restic logs in, by the kinds of repositories. */
const LOGINS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  s3: { AWS_ACCESS_KEY_ID: "backup_key_id", AWS_SECRET_ACCESS_KEY: "backup_key" },
  b2: { B2_ACCOUNT_ID: "backup_key_id", B2_ACCOUNT_KEY: "backup_key" },
  azure: { AZURE_ACCOUNT_NAME: "backup_key_id", AZURE_ACCOUNT_KEY: "backup_key" },
};

/** A bucket of Amazon S3, outside GovCloud and China, whose ARNs differ. */
const AMAZON_BUCKET =
  /^s3:(?:(?:https:)?\/\/)?s3(?![^/]*-gov-)[a-z0-9.-]*\.amazonaws\.com\/([a-z0-9.-]+)(?:\/|$)/;

const LOCAL_WARNING =
  "warning: this repository is a folder on the server, and is lost with it, unless you mount another disk there.";

const REPOSITORY = /^(?:(?:local:)?\/|(s3|b2|azure|sftp|rest|gs|swift|rclone):)\P{Cc}+$/u;

/**
 * The server gets only the key in `TF_VAR_backup_key_id` and `TF_VAR_backup_key`. One in a variable such as `AWS_ACCESS_KEY_ID` is the
 * user's own, and may open a whole account.
 *
 * @param isOnAws whether the cluster can reach Amazon S3 with a role
 * @throws Error if this is no address of restic; it is not quoted, as it may contain a password
 */
export function planBackup(repository: string, isOnAws: boolean, env: NodeJS.ProcessEnv): BackupPlan {
  const [isValid, kind = "local"] = REPOSITORY.exec(repository) ?? [];
  // restic takes the first word of s3://BUCKET for a host
  if (!isValid || /^s3:\/\/[^.:/]*(?:\/|$)|[$%]\{/.test(repository))
    throw new Error(
      "--backup must be a repository of restic, like s3:s3.amazonaws.com/BUCKET, sftp:me@nas:/backups or /mnt/backups",
    );
  const bucket = isOnAws && !env.TF_VAR_backup_key ? AMAZON_BUCKET.exec(repository)?.[1] : undefined;
  const login = bucket === undefined ? (LOGINS[kind] ?? {}) : {};
  const keys = Object.values(login).map(
    (variable) => [variable, env[`TF_VAR_${variable}`] || undefined] as const,
  );
  const taken = keys.flatMap(([variable, value]) => (value ? `TF_VAR_${variable}` : []));
  const missing = keys.flatMap(([variable, value]) => (value ? [] : variable));
  const [password, isSecret] = [ownPassword(repository, env), /\/\/[^/:]*:[^/]*@/.test(repository)];
  return {
    repository: isSecret ? undefined : repository,
    bucket,
    variables: { ...login, ...(isSecret && { RESTIC_REPOSITORY: "backup_repository" }) },
    secrets: {
      backup_password: password || newPassword(),
      ...Object.fromEntries(keys),
      ...(isSecret && { backup_repository: repository }),
    },
    notes: [
      `The data is backed up every night at 04:00 UTC, with ${password ? "your password for restic" : "a new password"}. 14 backups are kept.`,
      ...(taken.length > 0 ? [`The server gets the key in ${taken.join(" and ")}.`] : []),
      ...(kind === "local" ? [LOCAL_WARNING] : []),
    ],
    todos:
      bucket === undefined
        ? loginTodos(kind, missing)
        : [`Create the bucket ${bucket} in the cluster's AWS account, unless it exists.`],
  };
}

/** The password that restic would use here, because the repository may exist already; none if the shell is set up for another one. */
function ownPassword(repository: string, env: NodeJS.ProcessEnv): string | undefined {
  if (env.RESTIC_REPOSITORY_FILE || (env.RESTIC_REPOSITORY || repository) !== repository) return undefined;
  const file = env.RESTIC_PASSWORD_FILE;
  if (!file) return env.RESTIC_PASSWORD;
  if (exists(file)) return fs.readFileSync(file, "utf8").trim();
  throw new Error(`RESTIC_PASSWORD_FILE must name a file, got ${JSON.stringify(file)}; correct or unset it`);
}

function loginTodos(kind: string, missing: readonly string[]): string[] {
  if (missing.length > 0)
    return [`Create an access key for the bucket, and set ${missing.join(" and ")} in ${SECRETS_FILE}.`];
  if (kind === "sftp")
    return ["Give root on the server an SSH key for the backup's host, and that host's key in known_hosts."];
  return ["gs", "swift", "rclone"].includes(kind)
    ? ["In main.ts, add restic's variables for this repository to the secrets of the VolumeBackup."]
    : [];
}

/** Replaces the backup of the example, or gives a Compose application one. Either has a single volume. */
export function backupProgram(original: string, backup: BackupPlan): string {
  const plain = original.replace(" TaskRole,", "");
  const program = backup.bucket ? plain.replace(' } from "cdktf-mesos"', ", TaskRole$&") : plain;
  const example = /^(?:const bucket.*\n)?new VolumeBackup\([^]*?^\}\);$/m;
  if (example.test(program)) return program.replace(example, () => declaration("volume", backup));
  return program
    .replace(' } from "cdktf-mesos"', ", TaskSecret, VolumeBackup$&")
    .replace(/^new ComposeApplication/m, "const application = $&")
    .replace(/^app\.synth/m, (last) => `\n${declaration("volume: application.volume!", backup)}\n${last}`);
}

function declaration(volume: string, { repository, bucket, variables }: BackupPlan): string {
  const secret = (variable: string) => `TaskSecret.fromVariable(stack, "${variable}")`;
  const secrets = Object.entries(variables).map(([name, variable]) => `  ${name}: ${secret(variable)},`);
  const lines = [
    `${volume},`,
    'jobName: "backup", schedule: "04:00", timeZone: "UTC", keep: 14,',
    ...(repository === undefined ? [] : [`repository: ${JSON.stringify(repository)},`]),
    `password: ${secret("backup_password")}, // the values are in ${SECRETS_FILE}`,
    ...(bucket === undefined ? [] : roleLines(`arn:aws:s3:::${bucket}`)),
    ...(secrets.length === 0 ? [] : ["secrets: {", ...secrets, "},"]),
    `// heartbeatUrl: ${secret("backup_heartbeat")}, // of a service that alerts you when backups stop`,
  ];
  return ['new VolumeBackup(stack, "Backup", {', ...lines.map((line) => `  ${line}`), "});"].join("\n");
}

function roleLines(bucketArn: string): string[] {
  return [
    'role: new TaskRole(stack, "BackupRole", { cluster, statements: [',
    `  { actions: ["s3:ListBucket", "s3:GetBucketLocation"], resources: ["${bucketArn}"] },`,
    `  { actions: ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"], resources: ["${bucketArn}/*"] },`,
    "] }),",
  ];
}
