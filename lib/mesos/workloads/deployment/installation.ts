import { type FileProvisioner, Fn, type ITerraformDependable, type LocalExecProvisioner, Token } from "cdktf";
import type { Construct } from "constructs";
import { taskInfo } from "../../../contracts/task-info";
import { type TaskSpec, versionOf } from "../../../contracts/task-spec";
import { ValidationError } from "../../../errors";
import { followProvider } from "../../../private/aws-provider";
import { sha256 } from "../../../private/hash";
import { markedSpec } from "../task-definitions/spec-record";
import type { Launcher } from "./launcher";
import { sshConnection, UPLOADS } from "../../ssh/connection";
import { checkHostKeys } from "../../ssh/host-keys";
import type { MesosHost } from "../../ssh/mesos-host";
import { type LoadPolicy, loadPolicyText } from "../../../contracts/definition-format";
import { FilesAsset } from "../task-definitions/files-asset";
import { SecretRights } from "../task-definitions/secret-rights";
import { definitionText } from "../task-definitions/task-definition";
import type { FilesArchive } from "../task-properties/files-archive";
import { exactBase64 } from "../task-properties/secret-variable";
import type { TaskSecret } from "../task-properties/task-secret";
import type { CompleteTask } from "../task-properties/task-rules";
import { withLaunchers } from "./launcher-access";

/** The generation is the time of the plan. It always differs, so only the other triggers may replace a resource. */
export const KEEP_GENERATION = { ignoreChanges: ['triggers["generation"]'] };

/** Trigger with the time of the plan. It tells the versions of a job apart. A service gets its generation from the masters. */
export function generationTrigger(): Record<string, string> {
  return { generation: Fn.formatdate("YYYYMMDDhhmmss", Fn.plantimestamp()) };
}

/** The resources that a task needs before it can start: the rights to its image and to its secrets, and its volumes. */
export function needsOf(scope: Construct, launcher: Launcher, spec: CompleteTask): ITerraformDependable[] {
  return [
    ...launcher.allowImage(spec),
    ...launcher.declareAliases(scope, spec),
    ...secretRights(scope, launcher, spec),
    ...new Set(spec.volumes.flatMap(({ volume }) => volume._place.offered ?? [])),
  ];
}

/** The masters' right to read the task's secrets in AWS. If their role is not known, you must grant it yourself. */
function secretRights(scope: Construct, launcher: Launcher, spec: CompleteTask): ITerraformDependable[] {
  const { masterRoleArn: roleArn } = launcher;
  const secrets = Object.values(spec.secrets).flatMap(({ _stored }) => _stored ?? []);
  if (roleArn === undefined || secrets.length === 0) return [];
  const rights = new SecretRights(scope, "SecretRights", { roleArn, secrets });
  followProvider(rights, launcher);
  return [rights.policy];
}

/** The texts that a launcher needs to install a service or a job, by the extension of their file. */
export interface Uploads {
  readonly secrets?: Record<string, TaskSecret>;
  readonly routes?: string;
  /** The content of its `files`. */
  readonly archive?: FilesArchive;
  /** The definitions. */
  readonly json: string;
  /** Its `autoscaling`, which goes in an option and not in a file. */
  readonly policy?: LoadPolicy;
  /** More options, each after a space, and more variables for the script. */
  readonly options?: string;
  readonly environment?: Readonly<Record<string, string>>;
}

/** Linux allows 128 KiB in a variable of the environment, and macOS little more in all together. */
const LARGEST_VARIABLE = 64 * 1024;

/** The text if a script can get it in a variable; otherwise empty. */
function forScript(text = ""): string {
  return Token.isUnresolved(text) || text.length > LARGEST_VARIABLE ? "" : text;
}

/**
 * Uploads files to every launcher, and then runs the script that has them installed. If one cannot be reached, nothing changes.
 *
 * Each of Terraform's uploads is a login, so the script uploads definitions, routes and secrets from files by its shared connections.
 * Terraform values are left to Terraform: it hides all output of a script that gets a sensitive one. If Terraform uploads nothing, the
 * script checks the host keys too.
 */
export function installOnLaunchers(
  scope: Construct,
  launcher: Launcher,
  name: string,
  { secrets = {}, routes, archive, json, policy, options = "", environment }: Uploads,
  [script, args]: readonly [script: string, args: string],
): (FileProvisioner | LocalExecProvisioner)[] {
  const definitions = forScript(json);
  const asset = archive && { source: new FilesAsset(scope, "Files", archive).path };
  // The script uploads these only together with definitions.
  const scriptRoutes = definitions && forScript(routes);
  const secretFiles = definitions && forScript(secretFileList(secrets));
  const files = {
    secrets: secretFiles ? undefined : secretsText(scope, secrets),
    routes: scriptRoutes ? undefined : routes,
    files: asset,
    json: definitions ? undefined : json,
  };
  const isAll = Object.values(files).every((file) => file === undefined);
  const uploads = isAll ? [] : uploadToLaunchers(scope, launcher, `${name}${launcher.uploadSuffix}`, files);
  const run = withLaunchers(scope, launcher, script, args);
  // An empty value overrides one that the user's own environment may have.
  const own = {
    DEFINITIONS: definitions,
    ROUTES: scriptRoutes,
    SECRET_FILES: secretFiles,
    ONLY_DEFINITIONS: isAll ? "yes" : "",
    UPLOAD_SUFFIX: launcher.uploadSuffix,
    DEPLOY_OPTIONS: `${launcher.ownerOption}${options}${policy ? ` --autoscaling=${loadPolicyText(policy)}` : ""}`,
    SSH_TIMEOUT_SEC: `${launcher.ssh.connectTimeoutSec}`,
  };
  return [...uploads, { ...run, environment: { ...run.environment, ...own, ...environment } }];
}

/**
 * Checks the host keys, and has Terraform upload files to every launcher.
 *
 * @param uploads the texts or local files to upload, by the extension of their file on the launcher
 */
export function uploadToLaunchers(
  scope: Construct,
  { ssh, hosts }: Launcher,
  name: string,
  uploads: Readonly<Record<string, string | { source: string } | undefined>>,
): (FileProvisioner | LocalExecProvisioner)[] {
  const files = Object.entries(uploads).flatMap(([extension, what]) => {
    const destination = `${UPLOADS}/${name}.${extension}`;
    return what === undefined
      ? []
      : [{ ...(typeof what === "string" ? { content: what } : what), destination }];
  });
  const upload = (machine: MesosHost): FileProvisioner[] =>
    files.map((file) => ({ type: "file", connection: sshConnection(ssh, machine), ...file }));
  return [checkHostKeys(scope, ssh, hosts), ...hosts.flatMap(upload)];
}

/** The script starts a process for each secret, so a login is quicker for more than these. */
const MOST_SECRET_FILES = 200;

/** A line with the path and the name of each secret to upload, unless only Terraform knows one of them. */
function secretFileList(secrets: Record<string, TaskSecret>): string | undefined {
  const uploaded = Object.entries(secrets).filter(([, { _stored }]) => _stored === undefined);
  if (uploaded.length > MOST_SECRET_FILES || uploaded.some(([, { _file }]) => _file === undefined))
    return undefined;
  return uploaded.map(([name, { _file }]) => `${_file} ${definitionText(name)}`).join("\n");
}

/** JSON object with the secrets whose values Terraform knows, by name. The values are in base64, as Mesos expects them. */
function secretsText(scope: Construct, secrets: Record<string, TaskSecret>): string | undefined {
  const members = Object.entries(secrets).flatMap(([name, { _value, _file }]) => {
    // An application may have thousands of files, and each call of `Fn` records a stack trace.
    if (_file !== undefined) return `${definitionText(name)}:"\${sensitive(filebase64("${_file}"))}"`;
    return _value === undefined ? [] : `"${name}":"${Fn.sensitive(exactBase64(scope, _value))}"`;
  });
  return members.length === 0 ? undefined : `{${members.join(",")}}`;
}

/** The texts that the launchers get of a spec: the definition of each replica on a line, and the routes. */
export function renderSpec(scope: Construct, spec: TaskSpec): Pick<Uploads, "json" | "routes" | "policy"> {
  const { name, replicas, routing, autoscaling: policy } = spec;
  const ids =
    replicas === undefined ? [name] : Array.from({ length: replicas }, (_, at) => `${name}-${at + 1}`);
  try {
    const version = versionOf(spec);
    const hash = sha256(markedSpec(version).json);
    const lines = ids.map((id) => definitionText({ ...taskInfo(version, id, hash), spec: version }));
    return {
      json: lines.join("\n"),
      routes: routing && definitionText({ copies: replicas, ...routing, secretsHash: undefined }),
      policy,
    };
  } catch (error) {
    throw new ValidationError(scope, (error as Error).message);
  }
}
