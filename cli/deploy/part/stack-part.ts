/**
 * The part of a stack that a deploy of some services applies.
 *
 * Terraform's `-target` alone would take too much: the services that these start after, the images and links of all, and the end of each
 * service that has left the code. So the plan is made from a copy of the stack without those.
 */
import { AMENDMENTS_FILE } from "../../../lib/contracts/amendment-format";
import { DEPLOY_ID, PARTIAL_DEPLOY } from "../../../lib/contracts/deploy-id";
import { sha256 } from "../../../lib/contracts/hash";
import type { BuiltImage, AmendmentEntry } from "../../../lib/contracts/resource-metadata";
import {
  allResourcesOf,
  type Block,
  changeProvisioners,
  listOf,
  metadataOf,
  provisionersIn,
  provisionerInput,
  type Template,
} from "../../../client/stacks/template";
import { type Change, triggersOf } from "../summary/changes";
import { changedTriggers, type Job, type Leaving, stoppedBy, type Tasks } from "../summary/tasks";
import { blockOf, dependenciesOf, withDependents, withNeeds } from "./dependencies";
import { limitDataRecord, limitExposure } from "./records";
import type { ImageBuild } from "../../../lib/contracts/image-build";

/** Resources through which clients reach a service, although it does not wait for them. */
const FRONT = /^aws_(?:lb|route53_record|acm_|(?:vpc_)?security_group)/;

const resourcesOfTask = ({ resource, version, run, check }: Job): string[] =>
  [resource, version, run, check].flatMap((one) => one?.address ?? []);

/**
 * Some services or jobs, and those without which they cannot start as declared: the jobs that they wait for, the services in their
 * `restartWith`, and those that they start after if these are not deployed yet, or only with `--no-start`.
 */
export function withAwaited(tasks: Tasks, named: readonly Job[]): Job[] {
  const byAddress = new Map(tasks.all.map((task) => [(task.run ?? task.resource).address, task]));
  const included = new Set(named);
  // The loop also visits what it adds.
  for (const { resource, spec } of included)
    for (const other of listOf(resource.block?.depends_on).flatMap(
      (one) => byAddress.get(String(one)) ?? [],
    )) {
      const isFollowed = spec.follows?.[other.name] !== undefined;
      const isNew = [other.resource, tasks.teardownOf(other.name, resource.cluster)].some(
        (one) => one?.action === "create",
      );
      const [{ unstarted }] = triggersOf(other.resource);
      if (other.run !== undefined || isFollowed || isNew || unstarted) included.add(other);
    }
  return [...included];
}

/** A changed copy of a stack, and the resources to plan in it. */
export interface StackPart {
  readonly template: Template;
  readonly targets: readonly string[];
  /** Those of them that the services need. */
  readonly needed: ReadonlySet<string>;
}

/**
 * @param changes the plan of the whole stack
 * @param included from `withAwaited`
 * @param hasPending whether that plan changes other services or jobs
 * @param leaving the services and jobs that it removes
 * @param starts false leaves out the provisioners that follow a start, such as the wait for the routes
 */
export function stackPart(
  whole: Template,
  changes: readonly Change[],
  tasks: Tasks,
  included: readonly Job[],
  hasPending: boolean,
  leaving: readonly Leaving[] = [],
  starts = true,
): StackPart {
  // The check of a backup would start its schedule.
  const own = new Set(
    included.flatMap((task) => resourcesOfTask(starts ? task : { ...task, check: undefined })),
  );
  const others = new Set(tasks.all.flatMap(resourcesOfTask).filter((one) => !own.has(one)));
  const template = JSON.parse(JSON.stringify(whole)) as Template;
  const metadata = metadataOf(template);
  const blocks = new Map(
    allResourcesOf(template).map(({ address, args }) => [address, args as Record<string, unknown>]),
  );
  const isUsed = (image: BuiltImage) => included.some(({ name }) => image.tasks.includes(name));
  const images = [...metadata].flatMap(([address, { image }]) => (image ? { ...image, address } : []));
  const unneeded = new Set([...others, ...images.flatMap((one) => (isUsed(one) ? [] : one.address))]);
  for (const [address, block] of blocks) {
    markAsPartial(block);
    if (own.has(address) || metadata.get(address)?.uploadFolder !== undefined)
      block.depends_on &&= listOf(block.depends_on).filter((one) => !unneeded.has(String(one)));
  }
  for (const change of changes) {
    const block = blocks.get(blockOf(change.address));
    // All tasks share the resource that stops them, which would bring along the IAM roles of all.
    if (block !== undefined && stoppedBy(change) !== undefined)
      block.depends_on &&= listOf(block.depends_on).filter((one) => !String(one).startsWith("aws_iam_role"));
    const names = included.flatMap(({ name, resource }) => (resource.cluster === change.cluster ? name : []));
    const { amendments, declaresAliases, variablesOf } = metadata.get(change.address) ?? {};
    if (variablesOf?.every((name) => !names.includes(name))) blocks.delete(change.address);
    if (block === undefined || change.action === undefined) continue;
    const removed = leaving.flatMap(({ name, teardown }) =>
      teardown.cluster === change.cluster ? name : [],
    );
    const check = changes.find((one) => one.cluster === change.cluster && one.metadata.keepsManifest);
    limitDataRecord(block, change, [...names, ...removed], blocks.get(check?.address ?? ""));
    if (hasPending && amendments) limitAmendments(block, change, amendments, names);
    if (hasPending && declaresAliases) limitAliases(block, included);
    if (leaving.some(({ teardown }) => teardown === change)) limitBuilds(block, images.filter(isUsed));
    else limitTeardown(block, change, names);
  }
  // The gates depend on the whole stack, and would bring along the variables of other applications.
  const remaining = (addresses: unknown) => listOf(addresses).filter((one) => blocks.has(String(one)));
  for (const [address, block] of blocks) {
    if (!metadata.get(address)?.isGuard) continue;
    const lifecycle = (block.lifecycle ?? {}) as Record<string, unknown>;
    block.depends_on &&= remaining(block.depends_on);
    lifecycle.replace_triggered_by &&= remaining(lifecycle.replace_triggered_by);
  }

  const { needed, held } = scopeOf(template, changes, { own, others, hasPending, starts });
  if (changes.some((one) => one.action && !one.metadata.isGuard && held.has(blockOf(one.address))))
    for (const record of changes.filter((one) => one.metadata.exposes))
      limitExposure(blocks.get(record.address) ?? {}, record, included);
  const launchers = [...needed].filter((address) => metadata.get(address)?.amendments !== undefined);
  preserveOutputs(template, launchers);
  // With the unchanged resources, because Terraform only writes an output if all that it reads is a target.
  return { template, needed, targets: [...blocks.keys()].filter((address) => !held.has(address)) };
}

/** The addresses of the included tasks and of all others, and two parameters of `stackPart`. */
interface Division {
  readonly own: ReadonlySet<string>;
  readonly others: ReadonlySet<string>;
  readonly hasPending: boolean;
  readonly starts: boolean;
}

/** The resources that the included tasks need, and those that must wait for a later deploy. */
function scopeOf(
  template: Template,
  changes: readonly Change[],
  { own, others, hasPending, starts }: Division,
): Record<"needed" | "held", ReadonlySet<string>> {
  const dependencies = dependenciesOf(template);
  const [needed, ofOthers] = [withNeeds(dependencies, own), withNeeds(dependencies, others)];
  const following = withDependents(dependencies, own);
  const comesAlong = ({ address, action, type, cluster, block, metadata }: Change): boolean => {
    if (metadata.isGuard) return true;
    if (ofOthers.has(blockOf(address))) return false;
    // This provisioner records the links of all tasks as deployed.
    if (hasPending && "policies" in ((block?.triggers ?? {}) as Block)) return false;
    if (type === "null_resource" && following.has(address)) return starts;
    return (action === "create" || action === "update") && (cluster !== undefined || FRONT.test(type));
  };
  const left = changes.filter(
    (one) => one.action !== undefined && !needed.has(blockOf(one.address)) && !comesAlong(one),
  );
  const blocks = left.map(({ address }) => blockOf(address));
  return { needed, held: withDependents(dependencies, blocks) };
}

/** Terraform leaves out an output that reads no target, such as the addresses of hosts of your own. Commands need ours. */
function preserveOutputs(template: Template, targets: readonly string[]): void {
  for (const [name, output] of Object.entries<Block>(template.output ?? {}))
    if (name.startsWith("mesos_"))
      Object.assign(output, { depends_on: [...listOf(output.depends_on), ...targets] });
}

function markAsPartial(block: Block): void {
  // It lacks the last provisioner, which would stop a renamed service.
  changeProvisioners(block, ["remove-task"], () => ({ declared: undefined }));
  changeProvisioners(
    block,
    ["install-service", "run-job", "end-update"],
    ({ application }) =>
      ({
        application: application && { ...application, deploy: `${PARTIAL_DEPLOY}${DEPLOY_ID}` },
      }) as never,
  );
}

/** Leaves the links and the protection of other tasks as the masters have them. Another trigger makes the next deploy upload the rest. */
function limitAmendments(
  block: Block,
  change: Change,
  all: readonly AmendmentEntry[],
  names: string[],
): void {
  // The amendments of tasks that share a volume with these, or restart them, must change together.
  const remaining = all.filter(({ task, related }) =>
    [task, ...related].some((name) => names.includes(name)),
  );
  const content = remaining.map(({ line }) => line).join("") || "\n";
  for (const file of provisionersIn(block, "file"))
    if (String(file.destination).endsWith(AMENDMENTS_FILE)) Object.assign(file, { content });
  if (changedTriggers(change).includes("amendments") || change.isTainted)
    Object.assign(block.triggers as Block, { amendments: `part-${sha256(content)}` });
}

/** Keeps a task that has left the code, and leaves out a new one that is not named. */
function limitTeardown(block: Block, change: Change, names: readonly string[]): void {
  const [stopped, keys] = [stoppedBy(change), block.for_each as Record<string, string>];
  if (stopped === undefined) return;
  if (change.action === "destroy") keys[stopped] = stopped;
  else if (change.action === "create" && !names.includes(stopped)) Reflect.deleteProperty(keys, stopped);
}

/** Makes a removal wait only for the builds of these images. */
function limitBuilds(teardown: Block, images: readonly BuiltImage[]): void {
  const isNeeded = ({ files }: ImageBuild) => images.some(({ build }) => build?.files === files);
  changeProvisioners(teardown, ["try-builds"], ({ builds }) => ({ builds: builds.filter(isNeeded) }));
}

/** Leaves the aliases of other applications as the masters have them. Another trigger makes the next deploy declare the rest. */
function limitAliases(block: Block, included: readonly Job[]): void {
  const own = Object.entries(provisionerInput(block, "declare-aliases")?.aliases ?? {}).filter(([name]) =>
    included.some(({ spec }) => spec.application === name),
  );
  const aliases = Object.fromEntries(own);
  changeProvisioners(block, ["declare-aliases"], () => ({ aliases }));
  Object.assign(block.triggers as Block, { aliases: sha256(JSON.stringify(aliases)) });
}
