/** The parts and the changed copies of a stack that the migration applies. */
import { USER_DATA_TAG, userDataChecksum } from "../../lib/contracts/aws-tags";
import { dependenciesOf, withDependents } from "../deploy/part/dependencies";
import { type Change, resourcesOf } from "../deploy/summary/changes";
import {
  type Block,
  blocksOf,
  changeProvisioners,
  clusterSummaries,
  constructPaths,
  listOf,
  metadataOf,
  type Template,
} from "../../client/stacks/template";
import { declaredUserData } from "../../client/stacks/user-data";
import type { Plan } from "../../client/terraform/plan";
import { isOfTask } from "../deploy/summary/tasks";
import { imageIn } from "./definitions";
import type { Pair } from "./differences";
import type { ClusterPlan } from "./plan";
import type { ImageBuild } from "../../lib/contracts/image-build";

/**
 * The scripts that have set up the machines, the launcher and the tasks of these clusters. A `null_resource` stands for nothing that
 * exists, and does nothing when it goes. The runs of jobs and the uploads into volumes are left out, because their results stay.
 */
export function setUpScripts(
  template: Template,
  plans: readonly Pick<ClusterPlan, "name" | "declared">[],
): string[] {
  const paths = constructPaths(template);
  const prefixes = clusterSummaries(template)
    .filter(([, { name }]) => plans.some((plan) => plan.name === name))
    .map(([path]) => `${path.slice(path.indexOf("/") + 1)}/`);
  const installs = plans.flatMap(({ declared }) => declared.map(({ address }) => address));
  const isOfCluster = (one: Change) =>
    one.block?.provisioner !== undefined &&
    !isOfTask(one) &&
    prefixes.some((prefix) => paths.get(one.address)?.startsWith(prefix));
  return resourcesOf(template)
    .filter((one) => one.type === "null_resource" && (installs.includes(one.address) || isOfCluster(one)))
    .map(({ address }) => address);
}

/** The images from folders that tasks on these clusters get, and none has had. */
export function newImages(
  template: Template,
  plans: readonly Pick<ClusterPlan, "facts" | "declared">[],
): ImageBuild[] {
  const stored = plans.flatMap(({ facts }) => facts.tasks.map(({ definition }) => imageIn(definition)));
  const names = plans.flatMap(({ declared }) => declared.map(({ name }) => name));
  return [...metadataOf(template).values()]
    .flatMap(({ image }) => (image?.tasks.some((name) => names.includes(name)) && image.build) || [])
    .filter(({ name, tag }) => !stored.some((image) => image.endsWith(`/${name}:${tag}`)));
}

/**
 * The resources that do not wait for a task; none if the stack has no tasks.
 *
 * @param whole the plan of the whole stack. An old rule of a firewall must go before its successor, and Terraform refuses targets that miss a move
 */
export function besideTasks(template: Template, whole: Plan = {}): string[] {
  const resources = resourcesOf(template);
  if (!resources.some(isOfTask)) return [];
  // This one stops the services that have left the program, so it needs the launcher.
  const first = resources.filter(
    (one) => isOfTask(one) || /Teardown\/Services$|\/ComposeData$/.test(one.name),
  );
  const excluded = withDependents(
    dependenciesOf(template),
    first.map(({ address }) => address),
  );
  const others = (whole.resource_changes ?? []).flatMap(
    ({ address, previous_address: former, type, change }) => {
      if (former !== undefined) return [address, former];
      return change.actions.join() === "delete" && type?.startsWith("aws_") ? address : [];
    },
  );
  return [...resources.map(({ address }) => address).filter((address) => !excluded.has(address)), ...others];
}

/** A copy of a stack that marks the machines of these clusters on AWS as having run their declared user-data. */
export function withRenewedMachines(whole: Template, plans: readonly Pick<ClusterPlan, "name">[]): Template {
  return changed(whole, (resources) => {
    for (const { type, cluster, block = {} } of resources) {
      if (type !== "aws_instance" || !plans.some(({ name }) => name === cluster)) continue;
      const userData = declaredUserData(whole, block);
      const [lifecycle = {}] = blocksOf(block.lifecycle);
      if (typeof userData !== "string") continue;
      Object.assign(block.tags as Block, { [USER_DATA_TAG]: userDataChecksum(userData) });
      const ignored = listOf(lifecycle.ignore_changes).filter((one) => !String(one).includes(USER_DATA_TAG));
      Object.assign(lifecycle, { ignore_changes: ignored });
    }
  });
}

/** A copy of a stack in which some services are installed without a start, and wait for no other task. The next deploy starts them. */
export function withUnstarted(whole: Template, services: readonly Pair[]): Template {
  return changed(whole, (resources) => {
    const tasks = resources.filter(isOfTask).map(({ address }) => address);
    for (const resource of resources.filter(({ address }) =>
      services.some(({ now }) => now.address === address),
    )) {
      const block = resource.block as Record<string, unknown>;
      block.depends_on = listOf(block.depends_on).filter((one) => !tasks.includes(String(one)));
      block.triggers = { ...(block.triggers as Block), unstarted: "yes" };
      changeProvisioners(block, ["install-service"], () => ({ staysStopped: true, uploads: undefined }));
    }
  });
}

/** A copy of a stack that leaves the same state, but starts no service that was stopped, and runs no job that has finished. */
export function withoutRepeats(
  whole: Template,
  plans: readonly Pick<ClusterPlan, "stopped" | "finished">[],
): Template {
  const stopped = plans.flatMap((plan) => plan.stopped.map(({ now }) => now.address));
  const runs = plans.flatMap((plan) => plan.finished.map(({ now }) => now.run));
  return changed(whole, (resources) => {
    for (const resource of resources) {
      if (stopped.includes(resource.address))
        changeProvisioners(resource.block, ["install-service"], () => ({ staysStopped: true }));
      // A repository that is down must not hold up the migration.
      if (runs.includes(resource.address) || resource.metadata.checks !== undefined)
        Reflect.deleteProperty(resource.block ?? {}, "provisioner");
    }
  });
}

function changed(whole: Template, change: (resources: readonly Change[]) => void): Template {
  const template = structuredClone(whole);
  change(resourcesOf(template));
  return template;
}
