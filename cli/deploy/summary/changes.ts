import type { ResourceMetadata } from "../../../lib/contracts/resource-metadata";
import {
  allResourcesOf,
  type Block,
  clusterSummaries,
  constructPaths,
  listOf,
  metadataOf,
  type Template,
} from "../../../client/stacks/template";
import { naturalOrder } from "../../../client/terminal/text";
import {
  existingResources,
  type Plan,
  type ResourceChange,
  type Values,
} from "../../../client/terraform/plan";
import type { ResourceAction } from "./summary";
import { SPEC_TRIGGER, withValues } from "../../../lib/contracts/spec-record";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import { parsed } from "../../../lib/contracts/attempt";
import { oldFormats } from "../../../client/cluster/old-formats";

/** A resource of a plan, with its configuration. */
export interface Change {
  readonly address: string;
  readonly type: string;
  /** Undefined if the resource stays as it is. */
  readonly action?: ResourceAction;
  /** Its values before the deploy, with `SENSITIVE` in the place of sensitive ones; undefined if it does not exist then. */
  readonly before?: Values;
  readonly after?: Values;
  /** Its entry in the plan. That has sensitive values: compare them, but never print them. */
  readonly planned: ResourceChange;
  /** Its configuration; undefined if it was removed from the code. */
  readonly block?: Block;
  /** Its purpose, if it is one of ours; empty if it was removed from the code. */
  readonly metadata: ResourceMetadata;
  /** Path of its construct below the stack, or else its address without the type. */
  readonly name: string;
  /** Name of the cluster of which it is a part, or on which it runs. */
  readonly cluster?: string;
  /** Whether an earlier deploy failed to create it, so that this one replaces or removes it. */
  readonly isTainted?: boolean;
}

const SENSITIVE = "(sensitive)";

const ACTIONS: Readonly<Record<string, ResourceAction>> = {
  create: "create",
  delete: "destroy",
  forget: "forget",
};

/** All resources of a plan, also those that stay as they are, in the order of their names. */
export function changesOf(plan: Plan, template: Template): Change[] {
  const failed = new Set(existingResources(plan).flatMap(({ address, tainted }) => (tainted ? address : [])));
  const blocks = new Map(allResourcesOf(template).map(({ address, args }) => [address, args]));
  const paths = constructPaths(template);
  const metadata = metadataOf(template);
  const clusters = clusterSummaries(template).map(([path, { name }]) => ({
    name,
    prefix: `${path.slice(path.indexOf("/") + 1)}/`,
  }));
  const clusterAt = (address: unknown) =>
    clusters.find(({ prefix }) => paths.get(String(address))?.startsWith(prefix))?.name;
  const read = (planned: ResourceChange): Change => {
    const { address, type = "", change } = planned;
    const [, base = address, key = ""] = /^([^[]+)(\[.*\])$/.exec(address) ?? [];
    const block = blocks.get(base);
    const launcher = listOf(block?.depends_on).find((other) => /Teardown_Services/.test(String(other)));
    return {
      address,
      type,
      planned,
      block,
      metadata: metadata.get(base) ?? (oldFormats().isFormerGuard(base) ? { isGuard: true } : {}),
      action: actionOf(planned),
      before: masked(change.before ?? undefined, change.before_sensitive) as Values | undefined,
      after: masked(change.after ?? undefined, change.after_sensitive) as Values | undefined,
      name: paths.has(base) ? `${paths.get(base)}${key}` : address.replace(`${type}.`, ""),
      cluster: clusterAt(base) ?? clusterAt(launcher),
      isTainted: failed.has(address),
    };
  };
  return (plan.resource_changes ?? [])
    .filter(({ mode }) => mode !== "data")
    .map(read)
    .sort(byName);
}

function actionOf({ change, previous_address: moved }: ResourceChange): ResourceAction | undefined {
  const { actions, importing } = change;
  if (actions.length > 1) return "replace";
  if (actions[0] !== "no-op") return ACTIONS[actions.join()] ?? "update";
  if (importing !== undefined) return "import";
  return moved === undefined ? undefined : "move";
}

function masked(value: unknown, marks: unknown): unknown {
  if (value === null || value === undefined || !marks) return value;
  if (typeof value !== "object") return marks === true ? SENSITIVE : value;
  const member = (key: string | number, one: unknown) =>
    masked(one, marks === true || (marks as Values)[key]);
  if (Array.isArray(value)) return value.map((one, index) => member(index, one));
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, member(key, one)]));
}

/** Sorts `agent-2` before `agent-10`. */
export function byName(one: { readonly name: string }, other: { readonly name: string }): number {
  return naturalOrder(one.name, other.name);
}

/** Whether the existing object is deleted, with a successor or without. */
export function isDeleted({ planned }: Change): boolean {
  return planned.change.actions.includes("delete");
}

/** Texts by their names: the triggers of a `null_resource`, or the input of a `terraform_data`. */
export type Texts = Readonly<Record<string, string | undefined>>;

/** The input of a `terraform_data`; empty for other values. */
export function inputOf(values: Values | null | undefined): Texts {
  return (values?.input ?? {}) as Texts;
}

/** The triggers of a `null_resource` before and after the deploy. They may be sensitive, and those that are not known yet are missing. */
export function triggersOf({ type, planned: { change } }: Change): readonly [before: Texts, after: Texts] {
  const of = (values?: Values | null) => ((type === "null_resource" && values?.triggers) || {}) as Texts;
  return [of(change.before), of(change.after)];
}

/** Whether a resource stops the tasks of its cluster when it is destroyed. With `forget`, none does, and the masters may be gone. */
export function stopsTasks({ metadata }: Change): boolean {
  return metadata.removes?.kind === "tasks";
}

/** Whether a resource uploads the launcher and the amendments to a master. */
export function uploadsAmendments({ metadata }: Change): boolean {
  return metadata.amendments !== undefined;
}

/** All resources of a stack, as in a plan without changes. */
export function resourcesOf(template: Template): Change[] {
  const change = { actions: ["no-op"] };
  const all = allResourcesOf(template).map(({ address, type }) => ({ address, type, change }));
  return changesOf({ resource_changes: all }, template);
}

/** Stands for a value that is known only during the deploy. No text of a task has this character. */
export const UNKNOWN = "\0";

/**
 * A spec with its Terraform values, which may be sensitive or `UNKNOWN`. It is undefined if the text is none, as after a user's override.
 *
 * @param triggers have these values
 */
export function specIn(json: string | undefined, triggers: Texts): TaskSpec | undefined {
  return parsed<TaskSpec>(json && withValues(json, (trigger) => triggers[trigger] ?? UNKNOWN));
}

/**
 * The specs in the triggers of a resource, before and after the deploy. They hide some texts.
 * `lib/contracts/spec-record.ts` describes how they are recorded.
 */
export function recordedSpecs(change: Change | undefined): readonly [before?: TaskSpec, after?: TaskSpec] {
  const [before = {}, after = {}] = change ? triggersOf(change) : [];
  return [specIn(before[SPEC_TRIGGER], before), specIn(after[SPEC_TRIGGER], after)];
}

/** Whether two parts of specs are known to be equal. */
export function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other) && isKnown(other);
}

/** Whether a part of a spec has no value that is known only during the deploy. */
export function isKnown(part: unknown): boolean {
  if (typeof part === "string") return !part.includes(UNKNOWN);
  return typeof part !== "object" || part === null || Object.entries(part).flat().every(isKnown);
}
