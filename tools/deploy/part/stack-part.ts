/**
 * The part of a stack that a deploy of some services applies.
 *
 * Terraform's `-target` alone would take too much: the services that these start after, the images and links of all, and the end of each
 * service that has left the code. So the plan is made from a copy of the stack without those.
 */
import { createHash } from "node:crypto";
import { allResourcesOf, type Block, blocksOf, listOf, type Template } from "../../stacks/template";
import { uploadsAmendments } from "../summary/amendments";
import { type Change, isTainted, scriptCall, triggersOf } from "../summary/changes";
import { isImage } from "../summary/images";
import { labelOf } from "../summary/settings";
import { changedTriggers, type Job, type Leaving, stoppedBy, type Tasks } from "../summary/tasks";
import { applicationOf } from "./applications";
import { blockOf, dependenciesOf, withDependents, withNeeds } from "./dependencies";

/** Resources through which clients reach a service, although it does not wait for them. */
const FRONT = /^aws_(?:lb|route53_record|acm_|(?:vpc_)?security_group)/;

const resourcesOfTask = ({ resource, version, run }: Job): string[] =>
  [resource, version, run].flatMap((one) => one?.address ?? []);

/**
 * Some services or jobs, and those without which they cannot start as declared: the jobs that they wait for, the services in their
 * `restartWith`, and those that they start after if these are not deployed yet, or only with `--no-start`.
 */
export function withAwaited(tasks: Tasks, named: readonly Job[]): Job[] {
  const all: Job[] = [...tasks.services, ...tasks.jobs];
  const byAddress = new Map(all.map((task) => [(task.run ?? task.resource).address, task]));
  const included = new Set(named);
  // The loop also visits what it adds.
  for (const { resource, definition } of included)
    for (const other of listOf(resource.block?.depends_on).flatMap(
      (one) => byAddress.get(String(one)) ?? [],
    )) {
      const isFollowed = labelOf(definition.info, `follows:${other.name}`) !== undefined;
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
 * @param starts false leaves out the steps that follow a start, such as the wait for the routes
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
  const own = new Set(included.flatMap(resourcesOfTask));
  const others = new Set(
    [...tasks.services, ...tasks.jobs].flatMap(resourcesOfTask).filter((one) => !own.has(one)),
  );
  const template = markedCopy(whole);
  const blocks = new Map(
    allResourcesOf(template).map(({ address, args }) => [address, args as Record<string, unknown>]),
  );
  const unneeded = new Set([...others, ...otherImages(changes, included)]);
  const uploads = changes.filter((one) => scriptCall(one, "upload-files")?.args[0] === "upload");
  for (const [address, block] of blocks)
    if (own.has(address) || uploads.some((one) => one.address === address))
      block.depends_on &&= listOf(block.depends_on).filter((one) => !unneeded.has(String(one)));
  for (const change of changes) {
    const block = blocks.get(blockOf(change.address));
    // All tasks share the resource that stops them, which would bring along the IAM roles of all.
    if (block !== undefined && stoppedBy(change) !== undefined)
      block.depends_on &&= listOf(block.depends_on).filter((one) => !String(one).startsWith("aws_iam_role"));
    if (block === undefined || change.action === undefined) continue;
    const names = included.flatMap(({ name, resource }) => (resource.cluster === change.cluster ? name : []));
    if (hasPending && uploadsAmendments(change)) limitAmendments(block, change, names);
    if (hasPending) limitAliases({ ...change, block }, included);
    if (leaving.some(({ teardown }) => teardown === change)) limitBuilds({ ...change, block }, included);
    else limitTeardown(block, change, names);
  }

  const dependencies = dependenciesOf(template);
  const [needed, ofOthers] = [withNeeds(dependencies, own), withNeeds(dependencies, others)];
  const following = withDependents(dependencies, own);
  const comesAlong = ({ address, action, type, cluster, block }: Change): boolean => {
    if (ofOthers.has(blockOf(address))) return false;
    // This step records the links of all tasks as deployed.
    if (hasPending && "policies" in ((block?.triggers ?? {}) as Block)) return false;
    if (type === "null_resource" && following.has(address)) return starts;
    return (action === "create" || action === "update") && (cluster !== undefined || FRONT.test(type));
  };
  const left = changes.filter(
    (one) => one.action !== undefined && !needed.has(blockOf(one.address)) && !comesAlong(one),
  );
  const held = withDependents(
    dependencies,
    left.map(({ address }) => blockOf(address)),
  );
  // Terraform leaves out an output that reads no target, such as the addresses of hosts of your own. Commands need ours.
  const launchers = changes
    .filter((one) => uploadsAmendments(one) && needed.has(one.address))
    .map(({ address }) => address);
  for (const [name, output] of Object.entries<Block>(template.output ?? {}))
    if (name.startsWith("mesos_"))
      Object.assign(output, { depends_on: [...listOf(output.depends_on), ...launchers] });
  // With the unchanged resources, because Terraform only writes an output if all that it reads is a target.
  return { template, needed, targets: [...blocks.keys()].filter((address) => !held.has(address)) };
}

/** A copy in which the id of the deploy begins with `part-`. Otherwise the masters would take it for a whole one that was interrupted. */
function markedCopy(whole: Template): Template {
  return JSON.parse(JSON.stringify(whole), (key, value: unknown) =>
    key === "MESOS_APPLICATION"
      ? String(value).replace(" ${plantimestamp()}", " part-${plantimestamp()}")
      : value,
  ) as Template;
}

/** The resources of the images that these tasks do not run. The name of a repository in Amazon ECR may not be known yet, so the tag decides. */
function otherImages(changes: readonly Change[], included: readonly Job[]): string[] {
  const blocks = JSON.stringify(included.map(({ resource }) => resource.block));
  return changes
    .filter(
      (one) =>
        isImage(one) && !blocks.includes(String((one.block?.triggers as Block).image).replace(/.*:/, ":")),
    )
    .map(({ address }) => address);
}

/**
 * Leaves the links and the protection of other tasks as the masters have them. Tasks that share a volume with these, or restart them, must
 * agree with them. Another trigger makes the next deploy upload the rest.
 */
function limitAmendments(block: Record<string, unknown>, change: Change, names: readonly string[]): void {
  const concerns = (line: string) => {
    const words = [line.split(" ", 1)[0], ...(line.match(/"restarts":"[^"]*"|"sharers":\{[^}]*\}/g) ?? [])];
    return words
      .join(" ")
      .split(/[ "]/)
      .some((word) => names.includes(word));
  };
  for (const file of blocksOf(block.provisioner).flatMap((one) => blocksOf(one.file))) {
    if (!String(file.destination).endsWith("/etc/amendments")) continue;
    const content = `${String(file.content).split("\n").filter(concerns).join("\n")}\n`;
    Object.assign(file, { content });
    if (changedTriggers(change).includes("amendments") || isTainted(change))
      Object.assign(block.triggers as Block, {
        amendments: `part-${createHash("sha256").update(content).digest("hex")}`,
      });
  }
}

/** Keeps a task that has left the code, and leaves out a new one that is not named. */
function limitTeardown(block: Block, change: Change, names: readonly string[]): void {
  const [stopped, keys] = [stoppedBy(change), block.for_each as Record<string, string>];
  if (stopped === undefined) return;
  if (change.action === "destroy") keys[stopped] = stopped;
  else if (change.action === "create" && !names.includes(stopped)) Reflect.deleteProperty(keys, stopped);
}

/** Has a removal wait only for the builds of these tasks. */
function limitBuilds(teardown: Change, included: readonly Job[]): void {
  const { environment } = scriptCall(teardown, "try-builds") ?? {};
  if (environment?.IMAGES === undefined) return;
  const blocks = JSON.stringify(included.map(({ resource }) => resource.block));
  const words = environment.IMAGES.split(" ").filter((word) =>
    blocks.includes(word.replace(/^[^:]*|=.*/g, "")),
  );
  // The script refuses an empty variable.
  Object.assign(environment, { IMAGES: words.join(" ") || " " });
}

/** Leaves the aliases of other applications as the masters have them. Another trigger makes the next deploy declare the rest. */
function limitAliases(change: Change, included: readonly Job[]): void {
  const { environment } = scriptCall(change, "declare-aliases") ?? {};
  if (environment?.DEFINITIONS === undefined) return;
  const own = Object.entries(JSON.parse(environment.DEFINITIONS) as object).filter(([name]) =>
    included.some(({ definition }) => applicationOf(definition.info) === name),
  );
  const text = JSON.stringify(Object.fromEntries(own));
  Object.assign(environment, { DEFINITIONS: text });
  Object.assign(change.block?.triggers as Block, {
    aliases: createHash("sha256").update(text).digest("hex"),
  });
}
