/** Finds the resources of a stack that a recovery must create again, and those that come before the restore. */
import { HISTORY_VOLUME } from "../../../lib/contracts/monitoring-names";
import type { VolumeSpec } from "../../../lib/contracts/task-spec";
import { storedMachines } from "../../../lib/contracts/provisioner-access";
import { machinesIn } from "../../../lib/contracts/provisioner-format";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import type { DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import { declaredUploads } from "../../../client/cluster/volumes/uploads";
import {
  type Change,
  changesOf,
  inputOf,
  isDeleted,
  resourcesOf,
  type Texts,
} from "../../deploy/summary/changes";
import { type Task, tasksOf } from "../../deploy/summary/tasks";
import { referenceOf, localProvisionersIn, type Template } from "../../../client/stacks/template";
import type { StateResource } from "../../../client/terraform/plan";
import type { PlannedStack, StackRunner } from "../../../client/terraform/stack-runner";
import { progress } from "../../../client/terminal/print";
import { TerraformFailure } from "../../../client/terraform/run-terraform";
import type { Losses } from "./losses";
import { ERROR_CODES } from "../../../lib/contracts/condition-marks";

/** A synthesized stack. */
export type Stack = Pick<PlannedStack, "folder" | "template">;

/** The resources of a state, with their configuration. */
export function withBlocks(state: readonly StateResource[], template: Template): Change[] {
  const all = state.map(({ address, type, values }) => ({
    address,
    type,
    change: { actions: ["no-op"], before: values },
  }));
  return changesOf({ resource_changes: all }, template);
}

/**
 * The addresses in a state that stand for something that is lost. Once they are removed from it, any deploy creates them again, and none
 * tries to clean up on a dead host. The records that guard data and passwords stay.
 */
export function lostResources(
  { folder, template }: Stack,
  state: readonly Change[],
  cluster: DeployedCluster,
  losses: Losses,
): string[] {
  const volumes = [...losses.lost, ...losses.adopted];
  const ofVolumes = [
    ...losses.adopted.map(({ id }) => referenceOf(id)),
    ...tasksIn(template)
      .filter((task) => volumes.some((volume) => mountsOf(task, volume).length > 0 || backsUp(task, volume)))
      .map(({ resource }) => resource.address),
    ...declaredUploads(template, folder)
      .filter(({ manifest }) => volumes.some((volume) => volume.folder === manifest.folder))
      .map(({ address }) => address),
  ];
  // Production's recovery has set up the hosts, but without the scripts and services of its environments.
  const hosts = cluster.scope === undefined ? losses.blank : [...cluster.masters, ...cluster.agents];
  const blank = entriesOf(template, cluster, hosts);
  // A backup may be older than the last migration. Masters that have survived know that the job has run.
  const repeatsRuns = losses.lost.length > 0 && cluster.masters.every((host) => hosts.includes(host));
  const isLost = (one: Change): boolean => {
    if (ofVolumes.includes(one.address)) return true;
    if (one.type === "terraform_data") return cleansUpOnGone(one, cluster, losses);
    // The repository of a backup may be lost too, which must not keep the services of other stacks down.
    if (one.type !== "null_resource" || one.metadata.checks !== undefined) return false;
    if (one.cluster === cluster.name && one.name.endsWith("/Join/Ready")) return blank.length > 0;
    return logsInTo(one, blank) && (repeatsRuns || one.metadata.runs === undefined);
  };
  return state.filter(isLost).map(({ address }) => address);
}

/** The texts with which a stack's lists of machines name these hosts. They may contain expressions. */
function entriesOf({ output = {} }: Template, cluster: DeployedCluster, hosts: readonly string[]): string[] {
  return ownOutputs(output)
    .filter(({ name }) => name === cluster.name)
    .flatMap((own) =>
      (["masters", "agents"] as const).flatMap((role) =>
        own[role].filter((_, index) => hosts.includes(cluster[role][index] ?? "")),
      ),
    )
    .map(({ host, instance_id: id = host }) => `${host}/${id.includes("${") ? id : id.replaceAll("/", "_")}`);
}

function logsInTo(resource: Change, entries: readonly string[]): boolean {
  // Each host that joins compares its passwords with those of all masters.
  const provisioners = localProvisionersIn(resource.block).filter(
    ({ input }) => !("passwords" in input || "isNew" in input),
  );
  return provisioners.flatMap(machinesIn).some(({ host, record }) => entries.includes(`${host}/${record}`));
}

/** Whether the destroy of a resource would log in only to hosts that are gone, or move the tasks of one. */
function cleansUpOnGone(resource: Change, cluster: DeployedCluster, { gone }: Losses): boolean {
  if (resource.cluster !== cluster.name) return false;
  const { before } = resource.planned.change;
  const { root, hosts } = inputOf(before);
  if (root === undefined || hosts === undefined) return false;
  const drained = (before?.triggers_replace as Texts | null | undefined)?.instance;
  if (gone.some(({ name, id }) => id === drained || id === `${name}_${drained}`)) return true;
  return storedMachines(hosts).every(({ record }) => gone.some(({ id }) => id === record));
}

/** The targets that make all hosts nodes with their volumes. They start no task. */
export function setUpTargets(template: Template, cluster: DeployedCluster): string[] {
  return resourcesOf(template)
    .filter(
      (one) =>
        one.cluster === cluster.name &&
        /\/(?:SecretCopy|Peers\/[^/]+|Volumes\/Host-[^/]+\/Offer)$/.test(one.name),
    )
    .map(({ address }) => address);
}

/** Addresses of the resources that install the scheduled backups of a volume. */
export function backupJobs(template: Template, volume: DeployedVolume): string[] {
  return tasksIn(template).flatMap((task) => (backsUp(task, volume) ? task.resource.address : []));
}

/** The names of the services and jobs that mount a volume. */
export function mountersOf(stacks: readonly Stack[], volume: DeployedVolume): string[] {
  const tasks = stacks.flatMap(({ template }) => tasksIn(template));
  return tasks.flatMap((task) => (mountsOf(task, volume).length > 0 ? task.name : []));
}

/** Whether a volume has only the monitoring's history, or only uploads to which no task can write. */
export function isDisposable(stacks: readonly Stack[], volume: DeployedVolume): boolean {
  if (volume.name === HISTORY_VOLUME) return true;
  const roots = stacks
    .flatMap(({ template, folder }) => declaredUploads(template, folder))
    .flatMap(({ manifest }) => (manifest.folder === volume.folder ? manifest.root : []));
  const mounts = stacks
    .flatMap(({ template }) => tasksIn(template))
    .flatMap((task) => mountsOf(task, volume));
  const isUpload = ({ isReadOnly, subPath: path }: VolumeSpec) =>
    isReadOnly && roots.some((root) => `${path}/`.startsWith(`${root}/`));
  return mounts.length > 0 && mounts.every(isUpload);
}

/** Whether a plan removes a service, a volume or a living host, or changes a resource outside of the hosts. */
export function exceedsRecovery({ plan = {}, template }: Pick<PlannedStack, "plan" | "template">): boolean {
  return changesOf(plan, template).some((one) => {
    if (one.action === undefined || one.type === "null_resource" || one.metadata.isGuard) return false;
    return one.type !== "terraform_data" || (isDeleted(one) && inputOf(one.before).root !== undefined);
  });
}

function tasksIn(template: Template): Task[] {
  const { services, jobs } = tasksOf(resourcesOf(template));
  return [...services, ...jobs];
}

function mountsOf({ spec }: Task, { folder }: DeployedVolume): VolumeSpec[] {
  return spec.volumes?.filter((mount) => mount.folder === folder) ?? [];
}

function backsUp({ resource }: Task, { folder }: DeployedVolume): boolean {
  return resource.metadata.backsUp === folder;
}

/**
 * Lets a cluster get new passwords if its state has outlived its secret, as in a remote backend. Call it only if all hosts are blank.
 * Terraform would refuse every plan, and no master could give the secret back or take part in `change-passwords`.
 *
 * @param state the cluster's resources
 */
export async function forgetLostSecret(
  runner: StackRunner,
  state: readonly Change[],
  signal: AbortSignal,
): Promise<void> {
  const record = state.find(({ name }) => name.endsWith("/Join/KeyLayout"));
  if (record === undefined) return;
  try {
    await runner.plan(false, signal, [record.address]);
  } catch (error) {
    if (!(error instanceof TerraformFailure && error.hasCode(ERROR_CODES.wrongSecret))) throw error;
    progress("the cluster's secret is lost too, so Mesos gets new passwords");
    await runner.read("state", "rm", record.address);
  }
}
