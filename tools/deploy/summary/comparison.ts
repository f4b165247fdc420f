/** Compares the definition of a service or a job with the one that is deployed. */
import { LABELS, type TaskInfo } from "../../../lib/contracts/definition-format";
import { isTag } from "../../../lib/contracts/pin-format";
import { shortDigest } from "../../cluster-client/pins";
import { type Change, isTainted, triggersOf } from "./changes";
import type { Declaration } from "./declarations";
import { readDefinition, replicasByHash, UNKNOWN } from "./definitions";
import { differences } from "./differences";
import { otherOwners } from "./moves";
import { imageOf, labelOf, settingsOf } from "./settings";
import type { Task, Tasks } from "./tasks";

/** The result of a comparison. */
export interface Comparison {
  /** Whether tasks get another definition than they have. */
  readonly differs: "yes" | "maybe" | "no";
  /** The changes, or the reason why they are not known. */
  readonly reasons: readonly string[];
  /** Number of replicas before the deploy, if it is known. */
  readonly replicas?: number;
}

/** A version that is deployed. */
interface Version extends Pick<Declaration, "definition" | "hash" | "replicas"> {
  /** Whether the state has its Terraform values. */
  readonly isInState: boolean;
}

/** The tag of an image from a folder is a hash. A deploy undoes a rollback only of such an image. */
const FOLDER_IMAGE = /:[0-9a-f]{16}$/;

/** The resource that keeps replicas apart is the last one. */
const SPREAD = /,\{"name":"spread","type":"RANGES","ranges":\{"range":\[[^\]]*\]\}\}/;

/** Compares with what the masters have. */
export function withMasters(task: Task, declaration: Declaration, tasks: Tasks): Comparison {
  return withPull(task, withDeclared(task, withoutDigest(declaration), tasks), tasks);
}

/** Adds the new digest of a task's tag, if it gets one. */
export function withPull({ name, resource }: Task, comparison: Comparison, { pulls }: Tasks): Comparison {
  const pull = pulls?.find((one) => one.name === name && one.cluster === resource.cluster);
  if (pull === undefined) return comparison;
  const reason = `digest from ${shortDigest(pull.from ?? "unknown")} to ${shortDigest(pull.to)}`;
  return { ...comparison, differs: "yes", reasons: [reason, ...comparison.reasons] };
}

/** A deploy keeps the digest that a pull or a rollback has given to a tag, so it is no difference. */
function withoutDigest(declaration: Declaration): Declaration {
  const { definition = {} } = declaration;
  const [name = "", hash] = labelOf(definition, "declared")?.split(" ") ?? [];
  if (!isTag(name)) return declaration;
  const labels = definition.labels?.labels.filter(({ key }) => key !== LABELS.declared) ?? [];
  const { container } = definition;
  const image = { ...container?.mesos?.image, docker: { name } };
  const info = { labels: { labels }, container: { ...container, mesos: { image } } } as typeof definition;
  return { ...declaration, hash: declaration.hash && hash, definition: { ...definition, ...info } };
}

function withDeclared(task: Task, declaration: Declaration, tasks: Tasks): Comparison {
  const [declared] = labelOf(declaration.definition, "declared")?.split(" ") ?? [];
  // After a rollback, the hash is that of no program.
  const hash = declared === undefined ? declaration.hash : undefined;
  // This state does not know which values of another stack are sensitive.
  const isOwn = otherOwners(declaration, tasks.teardownOf(task.name, task.resource.cluster)).length === 0;
  const version = { ...declaration, hash, isInState: isOwn && isInState(task, declaration) };
  const comparison = compare(task, version, tasks);
  if (declared !== undefined) {
    const verb = declared === imageOf(task.definition.info) ? "undoes" : "ends";
    return { ...comparison, differs: "yes", reasons: [`${verb} a rollback`, ...comparison.reasons] };
  }
  if (comparison.differs === "no" && declaration.isUpdating)
    return { ...comparison, differs: "maybe", reasons: ["its last update is not complete"] };
  return comparison;
}

/** Whether the masters have the version that the state records. After a failed deploy they may have an earlier one. */
function isInState({ resource, old }: Task, { definition }: Declaration): boolean {
  // A job has its triggers in another resource, which exists before the job is installed.
  const installer = old === undefined || "repair" in triggersOf(old)[0] ? old : resource;
  if (old === undefined || installer?.before === undefined || isTainted(installer)) return false;
  const text = JSON.stringify(definition ?? {});
  return Object.entries(triggersOf(old)[0]).every(
    ([name, value]) => !name.startsWith("value_") || text.includes(JSON.stringify(value)),
  );
}

/**
 * Compares a service with its hash in the state. The only way to learn what has changed is to undo a likely change, and compare the hashes.
 *
 * @param images the deployed names of images from folders, by their new ones
 */
export function withState(task: Task, tasks: Tasks, images: ReadonlyMap<string, string>): Comparison {
  const { old, definition } = task;
  if (old === undefined) return { differs: "maybe", reasons: ["the deployed version is not known"] };
  if (isTainted(old)) return { differs: "maybe", reasons: ["its last deploy did not finish"] };
  const image = imageOf(definition.info);
  const version = guessed(task, old, images.get(image) ?? image);
  if (version === undefined) return { differs: "yes", reasons: [newDefinition(image, images, tasks)] };
  const comparison = compare(task, version, tasks);
  if (comparison.differs !== "no" || !FOLDER_IMAGE.test(image)) return comparison;
  return { ...comparison, differs: "maybe", reasons: ["undoes a rollback, if there was one"] };
}

function guessed({ definition: { text, info } }: Task, old: Change, image: string): Version | undefined {
  const [before] = triggersOf(old);
  const texts = [text, text.replaceAll(JSON.stringify(imageOf(info)), () => JSON.stringify(image))];
  for (const guess of new Set([...texts, ...texts.map((one) => one.replace(SPREAD, ""))])) {
    const replicas = replicasByHash(guess).get(before.definition);
    if (replicas === undefined) continue;
    const { info: found, hash } = readDefinition(guess, before);
    return { definition: found, hash, replicas, isInState: true };
  }
  return undefined;
}

/** The image is the most likely part to have changed, so it is named. */
function newDefinition(image: string, images: ReadonlyMap<string, string>, { sensitive }: Tasks): string {
  if (images.has(image)) return images.get(image) === image ? "new definition" : "new image and definition";
  const isHidden = image === "" || [UNKNOWN, ...sensitive].some((value) => image.includes(value));
  return isHidden ? "new definition" : `new definition, with ${image}`;
}

/** The launcher restarts a replica if its hash changes. A job has no such hash. */
function compare({ definition: { info: now, hash } }: Task, old: Version, { sensitive }: Tasks): Comparison {
  const { replicas } = old;
  if (hash !== undefined && hash === old.hash) return { differs: "no", reasons: [], replicas };
  const { certain, possible } = differences(settingsOf(old.definition ?? now), settingsOf(now), {
    sensitive,
    knowsOld: old.isInState,
  });
  const reasons = [...certain, ...possible.map((name) => `${name} may change in this deploy`)];
  if (certain.length > 0) return { differs: "yes", reasons, replicas };
  if (hash === undefined)
    return {
      differs: "maybe",
      reasons: possible.length > 0 ? reasons : ["a value may change in this deploy"],
      replicas,
    };
  if (old.hash === undefined) return { differs: "no", reasons, replicas };
  return { differs: "yes", reasons: [sameSettings(old.definition, now)], replicas };
}

function sameSettings(old: Partial<TaskInfo> | undefined, now: Partial<TaskInfo>): string {
  if (old === undefined) return "new definition";
  const host = newVolumeHost(old, now);
  return host ? `follows its volume to ${host}` : "only the order or format of its properties changes";
}

/** The machine to which a task's volume moves, if it does. */
export function newVolumeHost(old: Partial<TaskInfo> = {}, now: Partial<TaskInfo> = {}): string | undefined {
  const [from, to] = [old, now].map(
    ({ resources }) => resources?.find(({ name }) => name.startsWith("volume-"))?.name.split("@")[1],
  );
  return from && from !== to ? to : undefined;
}
