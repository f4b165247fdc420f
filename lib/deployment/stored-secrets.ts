/** Ties a task to the values of its secrets in AWS, of which it has only the names. */
import { DataAwsSecretsmanagerSecretVersions } from "@cdktf/provider-aws/lib/data-aws-secretsmanager-secret-versions";
import { TerraformLocal, TerraformResource, TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { followProvider } from "../private/aws-provider";
import { dropCircularWaits } from "../private/circular-waits";
import { elementOf, referencesIn, soleReference } from "../private/references";
import { childOf, readInPlan } from "../private/shared-children";
import { atSynth } from "../private/synth-output";
import type { StoredSecret } from "../task/properties/stored-secret";
import type { CompleteTask } from "../task/properties/task-rules";
import { waitFor } from "./preparations";
import { TaskRegistry } from "./task-registry";

/** The members that are read here, of secrets, their versions and parameters. */
type Named = TerraformResource & { readonly nameInput?: string; readonly secretIdInput?: string };

/** The type of resource that writes a value, and its argument that names the secret. */
const WRITERS = {
  ssm: ["aws_ssm_parameter", "nameInput"],
  secretsmanager: ["aws_secretsmanager_secret_version", "secretIdInput"],
} as const;

/** Makes a task wait for the resources of its stack that write its secrets, whenever they are declared, unless they wait for the task. */
export function awaitSecretValues(scope: Construct, task: CompleteTask, installed: TerraformResource): void {
  atSynth(scope, () => {
    const writers = Object.values(task.secrets).flatMap(({ _stored }) =>
      _stored ? writersOf(scope, _stored) : [],
    );
    for (const writer of new Set(writers)) waitFor(installed, writer);
    if (writers.length > 0) dropCircularWaits(installed, () => writers);
  });
}

function writersOf(scope: Construct, { service, id }: StoredSecret): TerraformResource[] {
  const [[type, argument], own] = [WRITERS[service], identitiesOf(id)];
  return TerraformStack.of(scope)
    .node.findAll()
    .filter(
      (one): one is Named => TerraformResource.isTerraformResource(one) && one.terraformResourceType === type,
    )
    .filter((one) => identitiesOf(one[argument]).some((identity) => own.includes(identity)));
}

/** A program may name a secret by its name, by its ARN, or by any attribute of its resource or data source. */
function identitiesOf(id: string | undefined): unknown[] {
  if (typeof id !== "string") return [];
  const reference = soleReference(id);
  if (reference === undefined) return [id.replace(/^arn:.*:secret:(.+)-\w{6}$/, "$1")];
  const element = elementOf(reference) as Named | undefined;
  return element === undefined ? [reference.identifier] : [element, ...identitiesOf(element.nameInput)];
}

/**
 * Adds the current versions of the secrets that RDS rotates to a service's `secretsVersion`, so that a deploy restarts it after a rotation.
 * Other secrets are not looked up: they may not exist before the apply, and a plan would fail. Without the masters' role, the stack may have
 * no AWS provider.
 */
export function withRotations(scope: Construct, task: CompleteTask): CompleteTask {
  const registry = TaskRegistry.of(task.cluster);
  const rotated = Object.entries(task.secrets)
    .flatMap(([name, { _stored }]) => (_stored && isRotated(_stored) ? { name, id: _stored.id } : []))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  if (rotated.length === 0 || registry.masterRoleArn === undefined) return task;
  const versions = rotated.map(
    ({ name, id }) =>
      childOf(scope, `Rotation ${name}`, (own) => new Rotation(scope, own, id, registry)).version,
  );
  return { ...task, secretsVersion: [task.secretsVersion ?? [], versions].flat().join(" ") };
}

function isRotated({ id }: StoredSecret): boolean {
  return (
    id.includes("rds!") ||
    referencesIn(id).some(({ identifier }) => identifier.includes("master_user_secret"))
  );
}

/** Looks up the versions of a secret. Unlike the data source for one version, this reads no value. */
class Rotation extends Construct {
  /** Id of the current version. */
  public readonly version: string;

  constructor(scope: Construct, id: string, secretId: string, registry: TaskRegistry) {
    super(scope, id);
    followProvider(this, registry);
    const { friendlyUniqueId } = new DataAwsSecretsmanagerSecretVersions(this, "Versions", {
      secretId: readInPlan(this, "Id", secretId),
    });
    const all = `data.aws_secretsmanager_secret_versions.${friendlyUniqueId}.versions[*]`;
    const current = `\${join("", [for one in ${all} : one.version_id if contains(one.version_stages, "AWSCURRENT")])}`;
    this.version = new TerraformLocal(this, "Current", current).asString;
  }
}
