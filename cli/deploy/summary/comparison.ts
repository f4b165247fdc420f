/** Compares the spec of a service or a job with the one that is deployed. */
import { isFolderImage, isTag } from "../../../machines/protocol/pin-format";
import { PART_SUFFIX, VALUE_PREFIX } from "../../../lib/contracts/spec-record";
import { type TaskVersion, versionOf } from "../../../lib/contracts/task-spec";
import { shortDigest } from "../../../client/cluster/pins";
import { isKnown, isSame, recordedSpecs, triggersOf } from "./changes";
import type { Declaration } from "./declarations";
import { differences, type Redaction } from "./differences";
import { otherOwners } from "./moves";
import { settingsOf } from "./settings";
import type { Job, Task, Tasks } from "./tasks";
import { withVariableNames } from "./variable-names";

/** The result of a comparison. */
export interface Comparison {
  /** Whether tasks get another version than they have. */
  readonly differs: "yes" | "maybe" | "no";
  /** The changes, or the reason why they are not known. */
  readonly reasons: readonly string[];
  /** Number of replicas before the deploy, if it is known. */
  readonly replicas?: number;
}

/** Compares with what the masters have. */
export function withMasters(task: Task, declaration: Declaration, tasks: Tasks): Comparison {
  const { spec, replicas } = declaration;
  const comparison = spec ? withDeclared(task, spec, declaration, tasks) : withRecorded(task, tasks);
  // After a failed deploy, the fingerprints in the state are not those of the live version.
  const named = spec && !isInState(task, spec) ? comparison : withNames(task, comparison, spec !== undefined);
  return withPull(task, { ...named, replicas }, tasks);
}

/** Compares with what the state has. That knows nothing of rollbacks. */
export function withState(task: Task, tasks: Tasks): Comparison {
  return withPull(task, withNames(task, withRecorded(task, tasks), false), tasks);
}

function withNames(task: Task, comparison: Comparison, hasTexts: boolean): Comparison {
  if (comparison.differs !== "yes") return comparison;
  return { ...comparison, reasons: withVariableNames(task, comparison.reasons, { hasTexts }) };
}

/** Adds the new digest of a task's tag, if it gets one. */
function withPull({ name, resource }: Task, comparison: Comparison, { pulls }: Tasks): Comparison {
  const pull = pulls?.find((one) => one.name === name && one.cluster === resource.cluster);
  if (pull === undefined) return comparison;
  const reason = `digest from ${shortDigest(pull.from ?? "unknown")} to ${shortDigest(pull.to)}`;
  return { ...comparison, differs: "yes", reasons: [reason, ...comparison.reasons] };
}

/** Whether a rollback has replaced the declared image until the next deploy. A deploy keeps the digest that a tag has got. */
export function isRolledBack({ spec, image }: Pick<Declaration, "spec" | "image"> = {}): boolean {
  return spec?.image !== undefined && image !== spec.image && !isTag(spec.image);
}

function withDeclared(task: Task, declared: TaskVersion, declaration: Declaration, tasks: Tasks): Comparison {
  // This state does not know which values of another stack are sensitive.
  const isOwn = otherOwners(declaration, tasks.teardownOf(task.name, task.resource.cluster)).length === 0;
  const redaction = { sensitive: tasks.sensitive, knowsOld: isOwn && isInState(task, declared) };
  const now = versionOf(task.spec);
  if (isRolledBack(declaration)) {
    const { reasons } = compare({ ...declared, image: declaration.image }, now, redaction);
    return {
      differs: "yes",
      reasons: [`${declared.image === now.image ? "undoes" : "ends"} a rollback`, ...reasons],
    };
  }
  const comparison = compare(declared, now, redaction);
  if (comparison.differs !== "no" || !declaration.isUpdating) return comparison;
  return { differs: "maybe", reasons: ["its last update is not complete"] };
}

/** Whether the masters have the Terraform values that the state records. After a failed deploy they may have earlier ones. */
function isInState({ resource, old, spec }: Task, declared: TaskVersion): boolean {
  // A job has its triggers in another resource, which exists before the job is installed.
  const installer = spec.job ? resource : old;
  if (old === undefined || installer?.before === undefined || installer.isTainted) return false;
  const text = JSON.stringify(declared);
  return Object.entries(triggersOf(old)[0]).every(
    ([name, value]) =>
      !name.startsWith(VALUE_PREFIX) ||
      name.startsWith(`${VALUE_PREFIX}routing.`) ||
      text.includes(name.includes(PART_SUFFIX) ? JSON.stringify(value).slice(1, -1) : JSON.stringify(value)),
  );
}

function withRecorded({ old, resource, version = resource }: Job, { sensitive }: Tasks): Comparison {
  const [[before], [, after]] = [recordedSpecs(old), recordedSpecs(version)];
  if (old === undefined || before === undefined || after === undefined)
    return { differs: "maybe", reasons: ["the deployed version is not known"] };
  if (old.isTainted) return { differs: "maybe", reasons: ["its last deploy did not finish"] };
  const { replicas } = before;
  const comparison = compare(versionOf(before), versionOf(after), { sensitive, knowsOld: true });
  if (comparison.differs !== "no" || !isFolderImage(after.image)) return { ...comparison, replicas };
  return { differs: "maybe", reasons: ["undoes a rollback, if there was one"], replicas };
}

/** Compares two versions, whatever their names are. The launcher restarts a replica if the JSON of its version changes. */
export function compare(old: TaskVersion, now: TaskVersion, redaction: Redaction): Comparison {
  if (isSame({ ...old, name: now.name }, now)) return { differs: "no", reasons: [] };
  const { certain, possible } = differences(settingsOf(old), settingsOf(now), redaction);
  const reasons = [...certain, ...possible.map((name) => `${name} may change in this deploy`)];
  if (certain.length > 0) return { differs: "yes", reasons };
  if (!isKnown(now))
    return {
      differs: "maybe",
      reasons: possible.length > 0 ? reasons : ["a value may change in this deploy"],
    };
  const host = newVolumeHost(old, now);
  // The finished runs of a job still count after such a move.
  if (host !== undefined && now.job) return { differs: "no", reasons };
  return {
    differs: "yes",
    reasons: [
      host ? "follows its volume to another agent" : "only the order or format of its properties changes",
    ],
  };
}

/** The machine to which a task's volume moves, if it does. */
export function newVolumeHost(old: TaskVersion | undefined, now: TaskVersion): string | undefined {
  const [from, to] = [old, now].map((spec) => spec?.volumes?.[0]?.resource.split("@")[1]);
  return from && from !== to ? to : undefined;
}
