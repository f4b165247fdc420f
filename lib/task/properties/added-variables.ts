/** Adds variables to a task or a job that is declared already. Its launcher has the same object, so the checks at synth see them too. */
import type { Construct } from "constructs";
import { checkedProps } from "../../private/checked-props";
import { validateKind, validateKnownText } from "../../private/property-kinds";
import { invalid } from "../../private/value-checks";
import type { CompleteTask } from "./task-rules";
import { TaskSecret, validateSecrets } from "./task-secret";
import { validateRoleUse } from "./resolve-task";
import { validateVariables } from "./text-checks";

/** @throws ValidationError as for the property `environment`, or if the program has a secret of that name */
export function addEnvironment(scope: Construct, task: CompleteTask, name: string, value: string): void {
  validateName(scope, task, "environment", name);
  const { environment } = checkedProps(scope, "ContainerOptions", { environment: { [name]: value } });
  validateVariables(scope, "environment", environment);
  add(scope, task, name, { environment });
}

/** @throws ValidationError as for the property `secrets`, or if the program has a secret of that name */
export function addSecret(scope: Construct, task: CompleteTask, name: string, secret: TaskSecret): void {
  validateName(scope, task, "secrets", name);
  const { secrets } = checkedProps(scope, "ContainerOptions", { secrets: { [name]: secret } });
  validateKind(scope, `secrets.${name}`, secret, { kind: "object" });
  validateSecrets(scope, "secrets", secrets);
  add(scope, task, name, { secrets });
}

/** All variables of a Compose file are secrets, and those may be replaced. */
function validateName(scope: Construct, { secrets }: CompleteTask, property: string, name: string): void {
  validateKnownText(scope, "name", name, true);
  const secret = secrets[name];
  if (secret instanceof TaskSecret && secret._file === undefined)
    throw invalid(scope, property, "not replace a secret", name, "change it where it is declared");
}

function add(
  scope: Construct,
  task: CompleteTask,
  name: string,
  added: Partial<Pick<CompleteTask, "environment" | "secrets">>,
): void {
  const others = <Value>(all: Record<string, Value>) =>
    Object.fromEntries(Object.entries(all).filter(([one]) => one !== name));
  const environment = { ...others(task.environment), ...added.environment };
  const secrets = { ...others(task.secrets), ...added.secrets };
  validateRoleUse(scope, { ...task, environment, secrets });
  Object.assign(task, { environment, secrets });
}
