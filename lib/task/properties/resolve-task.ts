import { TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { PropertyError, ValidationError } from "../../errors";
import { givenDependencies } from "../../private/own-dependencies";
import { validateKind } from "../../private/property-kinds";
import { validateGuest } from "./environment-rules";
import { validateMemoryLimit } from "./limit-checks";
import type { MesosTaskProps } from "./mesos-task-props";
import { validateNameUse } from "./name-checks";
import { validateCpus } from "./number-checks";
import { validatePlainMesosUse } from "./plain-mesos";
import { validateNetworkUse } from "./protection-checks";
import { withPublishedPorts } from "./published-port-checks";
import { withRoutes } from "./route-checks";
import { validateAutoscalingUse } from "./task-autoscaling";
import { validateCanaryUse } from "./task-canary";
import {
  type CompleteTask,
  CONTAINER,
  SPEC,
  TASK_RULES,
  type TaskRule,
  type WithContainer,
} from "./task-rules";
import { validateVolumeUse } from "./task-volume";
import { groupNamed } from "../placement/groups";
import { validateVolumeAgent } from "../placement/volume-agents";
import { withUploads } from "../volumes/uploads/upload-users";
import { shown, validateKnownList } from "../../private/value-checks";
import { type ContainerOptions } from "./container-options";

const RULES = Object.entries<TaskRule<unknown>>(TASK_RULES) as [keyof MesosTaskProps, TaskRule<unknown>][];

/**
 * Checks the props of a task and applies their defaults.
 *
 * @param amend changes the task once each property is valid, before the rules about several of them
 */
export function resolveTask(
  scope: Construct,
  props: MesosTaskProps,
  amend = (task: CompleteTask) => task,
): CompleteTask {
  const dependsOn = props.dependsOn && givenDependencies(scope, props.dependsOn);
  validateRoleKind(scope, props);
  for (const [name, rule] of RULES) if (name !== "dependsOn") validateKind(scope, name, props[name], rule);
  // The task would get the text of a token instead of the list.
  for (const [name, { kind }] of RULES)
    if (["texts", "numbers", "objects"].includes(kind)) validateKnownList(scope, name, props[name]);
  validateStack(scope, props);
  validateOneCommand(scope, props);
  validateOneOrigin(scope, props);
  const agentGroup = groupNamed(props.cluster.clusterName, props.cluster._registry.agents, props.agentGroup);
  const checked = withDefaults({
    ...props,
    agentGroup,
    image: props.cluster._registry.imageName(scope, props.image),
  });
  for (const [name, { check }] of RULES) if (checked[name] !== undefined) check?.(scope, name, checked[name]);
  if (checked.isPlainMesos) validatePlainMesosUse(scope, checked);
  validateAutoscalingUse(scope, props);
  const task = amend(checked);
  validateNameUse(scope, task);
  validateRoleUse(scope, task);
  validateNetworkUse(scope, task);
  validateCpus(scope, task.cpus, props.cluster._registry.agents.members === undefined);
  validateMemoryLimit(scope, task);
  validateCanaryUse(scope, task);
  validateVolumeUse(scope, task);
  validateVolumeAgent(scope, task);
  validateGuest(scope, task);
  return withPublishedPorts(scope, withRoutes(scope, withUploads({ ...task, dependsOn })));
}

/** All properties of a task, given or by default. */
export function withDefaults(props: MesosTaskProps & WithContainer): CompleteTask {
  const values = RULES.map(([name, rule]) => [name, props[name] ?? rule.default?.(props)]);
  const { isPlainMesos } = props.cluster._registry;
  return {
    ...Object.fromEntries(values),
    ...props[SPEC],
    isPlainMesos,
    container: props[CONTAINER] ?? {},
  } as CompleteTask;
}

/**
 * Refuses a cluster of another stack: cdktf would pass whole resources between the stacks, and the cluster's stack
 * could no longer be destroyed.
 */
export function validateStack(scope: Construct, { cluster }: Pick<MesosTaskProps, "cluster">): void {
  const [own, other] = [TerraformStack.of(scope), TerraformStack.of(cluster)];
  if (own !== other) {
    throw new ValidationError(
      scope,
      `'cluster' must be in the stack ${JSON.stringify(own.node.path)}, got one in ${JSON.stringify(other.node.path)}; ` +
        "import it into this stack with MesosCluster.fromCluster",
    );
  }
}

function validateOneCommand(scope: Construct, props: MesosTaskProps): void {
  const given = (["shellCommand", "command", "args"] as const).filter((name) => props[name] !== undefined);
  if (given.length > 1) {
    const names = given.map((name) => `'${name}'`).join(" and ");
    throw new ValidationError(
      scope,
      `at most one of 'shellCommand', 'command' and 'args' may be given, got ${names}`,
    );
  }
}

/** Refuses a variable that has both a plain and a secret value. */
function validateOneOrigin(scope: Construct, { environment = {}, secrets = {} }: MesosTaskProps): void {
  const twice = Object.keys(secrets).find((name) => Object.keys(environment).includes(name));
  if (twice !== undefined) {
    throw new PropertyError(
      scope,
      "secrets",
      `must have other names than 'environment', got ${shown(twice)} in both`,
    );
  }
}

/** Variables from which AWS SDKs would take other credentials than those of the role. */
const CREDENTIALS =
  /^AWS_(?:ACCESS_KEY(?:_ID)?|SECRET_(?:ACCESS_)?KEY|SESSION_TOKEN|WEB_IDENTITY_TOKEN_FILE)$/;

/** @throws ValidationError if a task has another kind of role, such as an ARN or an `IamRole` */
function validateRoleKind(scope: Construct, { role }: Pick<ContainerOptions, "role">): void {
  if (role !== undefined && typeof role?._bind !== "function") {
    throw new ValidationError(
      scope,
      "'role' must be a TaskRole, got something else; for an existing role, use TaskRole.fromRoleArn",
    );
  }
}

/** @throws ValidationError if a task has variables that would take the place of its role */
export function validateRoleUse(
  scope: Construct,
  { role, environment = {}, secrets = {} }: ContainerOptions,
): void {
  const variables = { ...environment, ...secrets };
  if (role === undefined) return;
  // SDKs ignore an empty key, so a program can blank that of an image or a Compose file.
  const others = Object.keys(variables).filter(
    (name) => name.startsWith("AWS_CONTAINER_") || (CREDENTIALS.test(name) && variables[name] !== ""),
  );
  if (others.length === 0) return;
  throw new ValidationError(
    scope,
    `'role' must be the task's only source of AWS credentials, got also ${others.join(", ")}, which AWS SDKs would prefer; ` +
      `remove those variables, or blank the keys of a Compose file with environment: { NAME: "" }`,
  );
}
