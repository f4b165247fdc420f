/** Makes a service or a job known to the parts of its cluster's launcher: first its name, and then its resources. */
import type { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { type ITerraformDependable, Lazy } from "cdktf";
import type { Construct } from "constructs";
import { followProvider } from "../private/aws-provider";
import { dropCircularWaits } from "../private/circular-waits";
import { finishesWith } from "../private/dependable";
import { ImageRights, mayBeInEcr } from "../task/definition/image-rights";
import { FINGERPRINTS_TRIGGER, VALUE_PREFIX } from "../contracts/spec-record";
import { fingerprintsTrigger } from "../task/definition/fingerprints";
import { atSynth } from "../private/synth-output";
import {
  hasLazyText,
  refuseSensitiveValues,
  specTriggers,
  withLazyTexts,
} from "../task/definition/spec-record";
import { SecretRights } from "../task/definition/secret-rights";
import type { CompleteTask } from "../task/properties/task-rules";
import { ApplicationUpdate } from "./application-update";
import { Applications } from "./applications";
import { warnOfAwsMistakes } from "./aws-warnings";
import { addInputs } from "./checkout-inputs";
import { TaskRegistry } from "./task-registry";
import { preparationsOf, waitFor } from "./preparations";
import { childOf } from "../private/shared-children";
import { type TaskSpec } from "../contracts/task-spec";
import { awaitedBy } from "../task/properties/task-link";
import { uploadsOf, useUploads } from "../task/volumes/uploads/upload-users";
import { awaitSecretValues } from "./stored-secrets";
import { limitSecrets } from "./terraform-secrets";

/** The resources of a task. A service has one for all three purposes. */
export interface TaskResources {
  /** It installs the task on the masters. */
  readonly installed: NullResource;
  /** It is replaced when the spec changes. */
  readonly version: NullResource;
  /** Those that start after the task wait for it. */
  readonly done: NullResource;
}

/**
 * Declares a service or a job, and uploads the launcher if it is the first task.
 *
 * @param runsOnDeploy is given only for a job
 * @returns the dependencies of its resource: the launcher, the routers, the rights to its image and secrets, its aliases, and its volumes
 * @throws ValidationError when its name or a route is taken
 */
export function declareTask(
  scope: Construct,
  task: CompleteTask,
  runsOnDeploy?: boolean,
): ITerraformDependable[] {
  const [registry, isJob] = [TaskRegistry.of(task.cluster), runsOnDeploy !== undefined];
  registry.tasks.add(scope, task, runsOnDeploy);
  warnOfAwsMistakes(scope, registry, task);
  const routers = isJob ? [] : registry.routes.add(scope, task);
  registry.teardown.add(task.taskName, isJob);
  registry.folderImages?.addTask(task.image, task.taskName);
  registry.files.requireGate();
  const built = registry.folderImages?.sourceOf(task.image);
  registry.release.add(task.taskName, built?.path ?? ApplicationUpdate.of(scope)?.folder);
  const uploaded = uploadsOf(task).map(({ upload }) => upload.source);
  addInputs(scope, task.taskName, [built ?? [], task.archive?.sources ?? [], uploaded].flat());
  return [
    registry.teardown.services,
    ...registry.files.upload(),
    ...routers,
    ...imageRights(registry, task),
    ...aliases(scope, registry, task),
    ...secretRights(scope, registry, task),
    ...new Set(task.volumes.flatMap(({ volume }) => volume._place.offered ?? [])),
  ];
}

/** Puts the resources of a declared task into the order of a deploy. */
export function connectTask(
  scope: Construct,
  task: CompleteTask,
  spec: TaskSpec,
  { installed, version, done }: TaskResources,
): void {
  const registry = TaskRegistry.of(task.cluster);
  useUploads(task, [installed, done], {
    repair: registry.repair,
    prepareFor(uploaded) {
      prepareFor(registry, task, uploaded);
      // Other tasks wait for the same upload, and this one may depend on them.
      dropCircularWaits(uploaded, () => task.dependsOn ?? []);
    },
  });
  prepareFor(registry, task, installed);
  useRole(scope, registry, task, installed);
  limitSecrets(scope, installed, task);
  awaitSecretValues(scope, task, installed);
  registry.policies.add(scope, task, installed);
  awaitLazyTexts(scope, task, spec, version);
  atSynth(scope, () => refuseSensitiveValues(scope, version.triggersInput ?? {}));
  registry.followed.add(spec, version);
  registry.startOrder.add(task.taskName, installed, awaitedBy(task), done);
  finishesWith(scope, done);
}

/** The triggers that describe the spec of a task. */
export function versionTriggers(
  scope: Construct,
  task: CompleteTask,
  spec: TaskSpec,
): Record<string, string> {
  const { privateKeyFile } = TaskRegistry.of(task.cluster).ssh;
  return {
    ...specTriggers(spec, task.cluster.clusterName),
    ...fingerprintsTrigger(scope, privateKeyFile, spec, task),
  };
}

/** Brings the triggers, limits and rights of a connected task in line with its changed variables and secrets. */
export function updateTask(
  scope: Construct,
  task: CompleteTask,
  spec: TaskSpec,
  { installed, version }: Omit<TaskResources, "done">,
): void {
  const registry = TaskRegistry.of(task.cluster);
  version.triggers = { ...otherTriggers(version), ...versionTriggers(scope, task, spec) };
  awaitLazyTexts(scope, task, spec, version);
  registry.followed.add(spec, version);
  limitSecrets(scope, installed, task);
  for (const policy of secretRights(scope, registry, task)) waitFor(installed, policy);
}

function otherTriggers({ triggersInput = {} }: NullResource): Record<string, string> {
  const isOther = (name: string) => !name.startsWith(VALUE_PREFIX) && name !== FINGERPRINTS_TRIGGER;
  return Object.fromEntries(Object.entries(triggersInput).filter(([name]) => isOther(name)));
}

/** The resources whose triggers are computed at synth. An override cannot be taken back. */
const awaiting = new WeakSet<NullResource>();

/** Until its result is known, a `Lazy` counts as a Terraform value, which the plan and the state would show. */
function awaitLazyTexts(scope: Construct, task: CompleteTask, spec: TaskSpec, version: NullResource): void {
  if (!hasLazyText(spec) && !awaiting.has(version)) return;
  awaiting.add(version);
  const produce = () => ({
    ...otherTriggers(version),
    ...versionTriggers(scope, task, withLazyTexts(scope, spec)),
  });
  version.addOverride("triggers", Lazy.anyValue({ produce }));
}

/** Lets the agents that may run a task pull its image from Amazon ECR. */
function imageRights(registry: TaskRegistry, { image, agentGroup }: CompleteTask): ITerraformDependable[] {
  const roleArns = registry.agentRoleArns(agentGroup);
  if (!mayBeInEcr(image) || roleArns.length === 0) return [];
  return childOf(registry, "ImageRights", (id) => new ImageRights(registry, id)).add(image, roleArns);
}

function aliases(scope: Construct, registry: TaskRegistry, task: CompleteTask): ITerraformDependable[] {
  if (task.application === undefined) return [];
  const create = (id: string) => new Applications(registry, id, registry, registry.files.upload());
  return [childOf(registry, "Applications", create).add(scope, task)];
}

/** The masters' right to read the task's secrets in AWS. If their role is not known, you must grant it yourself. A second call only updates it. */
function secretRights(scope: Construct, registry: TaskRegistry, task: CompleteTask): ITerraformDependable[] {
  const { masterRoleArn: roleArn } = registry;
  const secrets = Object.values(task.secrets).flatMap(({ _stored }) => _stored ?? []);
  if (roleArn === undefined || secrets.length === 0) return [];
  const granted = scope.node.tryFindChild("SecretRights") as SecretRights | undefined;
  granted?.allow(secrets);
  if (granted !== undefined) return [];
  const rights = new SecretRights(scope, "SecretRights", roleArn, secrets);
  followProvider(rights, registry);
  return [rights.policy];
}

/**
 * Makes a resource that changes a task or its files wait for its `dependsOn`, for the check of the agents, and for all images of the task's
 * application. The tasks without an application count as one.
 */
function prepareFor(
  { builds, folderImages, agentCheck }: TaskRegistry,
  { application, image, dependsOn = [] }: Pick<CompleteTask, "application" | "image" | "dependsOn">,
  resource: NullResource,
): void {
  const own = preparationsOf(builds, application);
  for (const build of folderImages?.resourcesOf(image) ?? []) own.add(build);
  own.addDependent(resource);
  for (const dependency of dependsOn) waitFor(resource, dependency);
  agentCheck.addDependent(resource);
}

/** Creates a task's role, if any, before the task starts, and keeps it until the task has stopped. */
function useRole(
  scope: Construct,
  { teardown }: TaskRegistry,
  { role, cluster }: CompleteTask,
  start: NullResource,
): void {
  if (role === undefined) return;
  role._bind(scope, cluster, [start, teardown.services]);
  // All tasks wait for this one resource, so it cannot wait for rights that depend on another task.
  dropCircularWaits(teardown.services, /^aws_iam_role/);
}
