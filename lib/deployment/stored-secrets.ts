/** Ties a task to the values of its secrets in AWS, of which it has only the names. */
import { TerraformResource, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { dropCircularWaits } from "../private/circular-waits";
import { elementOf, soleReference } from "../private/references";
import { atSynth } from "../private/synth-output";
import type { StoredSecret } from "../task/properties/stored-secret";
import type { CompleteTask } from "../task/properties/task-rules";
import { waitFor } from "./preparations";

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
