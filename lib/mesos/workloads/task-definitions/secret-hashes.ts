import type { Construct } from "constructs";
import type { TaskSpec } from "../../../contracts/task-spec";
import { secretsHash } from "../../../private/secrets-hash";
import { exactBase64 } from "../task-properties/secret-variable";
import type { CompleteTask } from "../task-properties/task-rules";
import type { TaskSecret } from "../task-properties/task-secret";
import { routeSecrets } from "./routing";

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
