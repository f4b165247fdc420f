/** Looks up the images of tasks before the first deploy of their cluster, which would otherwise fail only after it has set up all machines. */
import type * as Existence from "../../client/cluster/artifacts/existence";
import { listOf, provisionerInput, type Template } from "../../client/stacks/template";
import type { PlannedStack } from "../../client/terraform/stack-runner";
import { FOLDER_REGISTRY } from "../../lib/contracts/image-build";
import { parseImageName } from "../../lib/contracts/image-name";
import { type Change, changesOf, isKnown, resourcesOf } from "./summary/changes";
import { type Task, tasksOf } from "./summary/tasks";

/** A stack that a command deploys. */
export interface ChosenStack {
  readonly template: Template;
  /** The services and jobs that the command line names; undefined for all. */
  readonly only?: readonly string[];
}

/** Registries that this computer cannot ask: those of the masters, and those on the agents themselves. */
const isOnMachines = (registry: string): boolean =>
  registry === FOLDER_REGISTRY || /^(?:localhost|127\.[\d.]+)(?::|$)/.test(registry);

/**
 * Checks the images of all tasks on the clusters that a plan creates.
 *
 * @param stacks all that the command deploys, because tasks may be in a later stack than their cluster
 * @returns a note for each image that may be private or missing
 * @throws Error if a registry says that an image does not exist
 */
export function checkImages(
  planned: Pick<PlannedStack, "plan" | "template">,
  stacks: readonly ChosenStack[],
  lookUp?: typeof Existence.lookUp,
): string[] {
  const clusters = newClusters(changesOf(planned.plan ?? {}, planned.template));
  if (clusters.length === 0) return [];
  // Most deploys never load that code.
  const existence = require("../../client/cluster/artifacts/existence") as typeof Existence;
  const byImage = [...Map.groupBy(pullingTasks(stacks, clusters), ({ spec }) => spec.image as string)];
  const responses = (lookUp ?? existence.lookUp)(
    byImage.map(([image]) => ({ route: { kind: "image", image } })),
  );
  const linesOf = (response: Existence.Existence) =>
    byImage
      .filter((_, index) => responses[index] === response)
      .map(([image, tasks]) => `${tasks.map(({ name }) => name).join(", ")}: ${image}`);
  const missing = linesOf("missing").map((line) => `  ${line}`);
  if (missing.length === 0)
    return linesOf("hidden").map((line) => `${line} is private, or does not exist; check its name and tag`);
  const heading = "these images do not exist in their registries, so this stack was not changed:";
  throw new Error(
    [heading, ...missing, `Correct their names, or push them. ${existence.SKIP_ADVICE}`].join("\n"),
  );
}

/** The names of the clusters whose first deploy has not got as far as a machine. */
function newClusters(changes: readonly Change[]): string[] {
  return changes
    .filter(({ action, isTainted }) => action === "create" || (action === "replace" && isTainted))
    .flatMap(({ block, cluster = [] }) => (provisionerInput(block, "check-downloads") ? cluster : []));
}

/** The tasks of some clusters whose images must be in their registries before the deploy. */
function pullingTasks(stacks: readonly ChosenStack[], clusters: readonly string[]): Task[] {
  const all = stacks.map(({ template, only }) => ({ only, resources: resourcesOf(template) }));
  const ofUser = all
    .flatMap(({ resources }) => resources)
    .filter(({ cluster, metadata }) => cluster === undefined && Object.keys(metadata).length === 0);
  // A resource of the user may create the repository, or push the image.
  const texts = [...ofUser.map(({ block }) => block), ...stacks.map(({ template }) => template.module)].map(
    (block) => JSON.stringify({ ...block, "//": undefined }),
  );
  const mayBeCreated = ({ resource }: Task, repository: string) =>
    texts.some((text) => text.includes(repository.replace(/^library\//, ""))) ||
    listOf(resource.block?.depends_on).some(
      (one) => String(one).startsWith("module.") || ofUser.some(({ address }) => address === one),
    );
  return all
    .flatMap(({ only, resources }) =>
      tasksOf(resources).all.filter(({ name }) => only?.includes(name) ?? true),
    )
    .filter((task) => {
      const { image, replicas } = task.spec;
      if (!clusters.includes(task.resource.cluster ?? "") || !image || !isKnown(image) || replicas === 0)
        return false;
      const { registry, repository } = parseImageName(image);
      return !isOnMachines(registry) && !mayBeCreated(task, repository);
    });
}
