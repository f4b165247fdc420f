/** The secrets of a task that only Terraform knows. A provisioner can get them only in its environment, whose size is limited. */
import { Fn, type TerraformCondition, type TerraformResource, Token } from "cdktf";
import type { Construct } from "constructs";
import { localOf } from "../private/shared-children";
import { FILE_PREFIX } from "../contracts/definition-format";
import type { StagedSecrets } from "../contracts/deploy-provisioners";
import { addCheck } from "../private/preserved-value";
import { terraformLiteral } from "../private/terraform-literal";
import { FILE_LIMITS } from "../task/properties/file-source";
import { exactBase64 } from "../task/properties/secret-variable";
import { MOST_SECRET_BYTES, type TaskSecret } from "../task/properties/task-secret";
import { type TaskSpec } from "../contracts/task-spec";
import { secretsHash } from "../private/secrets-hash";
import { type CompleteTask } from "../task/properties/task-rules";
import { routeSecrets } from "../task/definition/routing";

type Secrets = Readonly<Record<string, TaskSecret>>;

/** Linux allows 128 KiB in a variable, and macOS 1 MiB in all of a process together. In characters. */
const [PART, BATCH] = [120_000, 720_000];

/** For one secret of a route, which must fit into a variable in base64. */
const MOST_ROUTE_BYTES = 96_000;

/** Enough for `FILE_LIMITS.compressedBytes` in base64, with the names of the files. Nothing compresses a secret. */
const FILE_BATCHES = 4;

/** The inputs of the provisioners that send them. The synth does not know the size of files, so the last ones may get nothing. */
export function sentSecrets(scope: Construct, all: Secrets): StagedSecrets[] {
  const { files, others } = inBase64(scope, all);
  const secrets = Object.fromEntries(
    others.map(([name, value]) => [name, Token.asString(Fn.sensitive(value))]),
  );
  if (files.length === 0) return others.length === 0 ? [] : [{ secrets }];
  const json = sensitiveLocal(scope, "SecretFiles", Fn.jsonencode(Object.fromEntries(files)));
  return Array.from({ length: FILE_BATCHES }, (_, batch) => {
    const offset = batch * BATCH;
    const part = (index: number) => `\${substr(${json}, ${offset + index * PART}, ${PART})}`;
    return {
      secrets,
      files: { offset, parts: Array.from({ length: BATCH / PART }, (_, index) => part(index)) },
    };
  });
}

/** The conditions that `limitSecrets` has added. */
const limits = new WeakSet<TerraformCondition>();

/** Stops a plan with secrets that are too large to reach the task. A second call replaces the limits. */
export function limitSecrets(scope: Construct, resource: TerraformResource, task: CompleteTask): void {
  const { lifecycle } = resource;
  if (lifecycle?.precondition)
    resource.lifecycle = {
      ...lifecycle,
      precondition: lifecycle.precondition.filter((one) => !limits.has(one)),
    };
  const { files, others } = inBase64(scope, task.secrets);
  const limit = (id: string, secrets: typeof files, bytes: number, problem: string) => {
    if (secrets.length === 0) return;
    const values = secrets.map(([, value]) => value);
    const length = sensitiveLocal(scope, id, Fn.lengthOf(Fn.join("", values)));
    // Base64 pads each one.
    const most = 4 * (Math.floor(bytes / 3) + secrets.length);
    const message = `${terraformLiteral(scope.node.path)}: ${problem}`;
    limits.add(addCheck(resource, "precondition", `${length} <= ${most}`, message));
  };
  const mebibytes = FILE_LIMITS.compressedBytes / 2 ** 20;
  limit(
    "SecretsLength",
    others,
    MOST_SECRET_BYTES,
    `'secrets' must have at most ${MOST_SECRET_BYTES} bytes in all, got more; put large ones into 'files', with TaskFile.fromSecret`,
  );
  limit(
    "SecretFilesLength",
    files,
    FILE_LIMITS.compressedBytes,
    `'files' must have at most ${mebibytes} MiB of secrets, got more; let the task fetch them, or keep them in a volume`,
  );
  for (const secret of inBase64(scope, routeSecrets(task)).others)
    limit(
      `SecretLength-${secret[0]}`,
      [secret],
      MOST_ROUTE_BYTES,
      `'routes' must have at most ${MOST_ROUTE_BYTES} bytes in each password, htpasswd, private key or header, got more; use a shorter one`,
    );
}

function inBase64(scope: Construct, secrets: Secrets) {
  const all = Object.entries(secrets).flatMap(([name, { _value }]) =>
    _value === undefined ? [] : [[name, exactBase64(scope, _value)] as const],
  );
  const files = all.filter(([name]) => name.startsWith(FILE_PREFIX));
  return { files, others: all.filter((one) => !files.includes(one)) };
}

/** Terraform computes a local value once in a run, so all parts are of the same value, and its errors do not show it. */
function sensitiveLocal(scope: Construct, id: string, value: unknown): string {
  return `local.${localOf(scope, id, Fn.sensitive(value)).friendlyUniqueId}`;
}

/** Adds the hashes by which a spec changes with the values of the task's secrets in Terraform. Those of its routes restart no task. */
export function withSecretHashes(scope: Construct, task: CompleteTask, spec: TaskSpec): TaskSpec {
  const hashOf = (id: string, secrets: Record<string, TaskSecret>) => {
    const values = Object.entries(secrets).flatMap(([name, { _value }]) =>
      _value === undefined ? [] : [[name, _value] as const],
    );
    // With a salt for each task, the hashes of a shared secret together would be a long one.
    return secretsHash(scope, id, task.cluster.clusterName, Object.fromEntries(values), (value) =>
      exactBase64(scope, value),
    );
  };
  return {
    ...spec,
    terraformSecretsHash: hashOf("SecretsHash", task.secrets),
    routing: spec.routing && { ...spec.routing, secretsHash: hashOf("RouteSecretsHash", routeSecrets(task)) },
  };
}
