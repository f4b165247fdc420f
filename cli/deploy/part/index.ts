/** Plans a deploy of some services, which leaves the other changes of their stack pending. */
import { COMMAND } from "../../../client/terminal/print";
import { ALL_STACKS } from "../../../lib/contracts/exposure-text";
import { plural } from "../../../lib/contracts/plural";
import type { Plan } from "../../../client/terraform/plan";
import type { PlannedStack, StackRunner } from "../../../client/terraform/stack-runner";
import { refuseLostData } from "../data-guard";
import { fetchDeclarations, type DeployPlan, summarize, type Summary } from "../summary";
import { type Change, changesOf } from "../summary/changes";
import type { DeclarationsByCluster } from "../summary/declarations";
import { nameList } from "../summary/name-list";
import type { Item } from "../summary/summary";
import { addressesOf, changedTriggers, type Job, type Tasks } from "../summary/tasks";
import { removalsOf } from "./applications";
import { blockOf } from "./dependencies";
import { addHealthWaits } from "./health-waits";
import { stackPart } from "./stack-part";
import { isIdle, oldVersionNotes, uploadNotes, uploadsUnder, withoutStarts } from "./unstarted";

const OPEN_LINKS = "removed links stay open until you deploy the whole stack";

/** The plan of a whole stack, and the services and jobs to take from it. */
export interface Whole {
  readonly planned: PlannedStack;
  readonly changes: readonly Change[];
  readonly tasks: Tasks;
  readonly included: readonly Job[];
  /** The applications of which all members are included. */
  readonly applications?: readonly string[];
  /** From the masters, if they have been asked. */
  readonly answers?: DeclarationsByCluster;
  /** False for `--no-start`. */
  readonly starts?: boolean;
}

/**
 * Plans `deploy --no-start`, which installs those of the included services and jobs that do not run.
 *
 * @throws Error if that needs a change that takes others down
 */
export async function planUnstarted(
  runner: StackRunner,
  whole: Whole,
  replaced: readonly string[],
  signal: AbortSignal,
): Promise<DeployPlan> {
  const { planned, changes, tasks } = whole;
  if (planned.plan === undefined) return planned;
  const onlyCreates = changes.every(({ action = "create" }) => action === "create");
  if (tasks.all.length === 0 && onlyCreates) return planned;
  const answers = await fetchDeclarations(planned);
  const live = tasks.all.filter((one) => !isIdle(one, tasks, answers));
  const included = whole.included
    .filter((one) => !live.includes(one))
    .map((one) => ({ ...one, run: undefined }));
  const suspended = uploadsUnder(live, planned.template, changes);
  const template = withoutStarts(planned.template, included, suspended);
  const idle = { planned: { ...planned, template }, changes, tasks, included, answers, starts: false };
  const part = await planPart(runner, idle, replaced, signal);
  const outdated = whole.included.filter((one) => live.includes(one) && part.pending?.includes(one.name));
  return { ...part, notes: [...(part.notes ?? []), ...uploadNotes(suspended), ...oldVersionNotes(outdated)] };
}

/**
 * @param replaced resources to replace, as far as these services need them
 * @throws Error if the services would lose data, or cannot be deployed without a change that takes others down
 */
export async function planPart(
  runner: StackRunner,
  whole: Whole,
  replaced: readonly string[],
  signal: AbortSignal,
): Promise<DeployPlan> {
  const { planned, changes, tasks, included, applications = [], starts = true } = whole;
  const isIncluded = (task: string, cluster: string | undefined) =>
    included.some(({ name, resource }) => name === task && resource.cluster === cluster);
  const warnings = await refuseLostData(planned, isIncluded);
  const answers = whole.answers ?? (await fetchDeclarations(planned));
  const summary = summarize(planned, answers);
  const { leaving, orphans } = removalsOf(applications, changes, tasks, answers);
  const isOwn = (item: Item) =>
    isIncluded(item.name, item.cluster) ||
    leaving.some(({ name, teardown }) => name === item.name && teardown.cluster === item.cluster);
  const items = [...summary.services, ...summary.jobs, ...summary.routes, ...summary.access];
  const waiting = items.filter((item) => item.addresses.length > 0 && !isOwn(item));
  const { template, targets, needed } = stackPart(
    planned.template,
    changes,
    tasks,
    included,
    waiting.length > 0,
    leaving,
    starts,
  );
  const harm = harmOf(summary, tasks.all, new Set(targets));
  if (harm !== undefined) throw partRefusal(whole, harm);
  const last = starts ? addHealthWaits({ template, targets }, changes, included, replaced) : [];
  const scope = {
    targets: [...targets, ...last, ...orphans],
    replaced: replaced.filter((address) => needed.has(address)),
  };
  // Without targets, Terraform would plan everything.
  const hasWork = scope.targets.length > 0 && (scope.replaced.length > 0 || planned.plan !== undefined);
  const part = hasWork ? await runner.planVariant(template, scope, signal) : { ...planned, plan: undefined };
  const applied = new Set(addressesOf(...changesOf(part.plan ?? {}, template)));
  const rest = changes.filter(
    ({ action, address, metadata }) => action !== undefined && !metadata.isGuard && !applied.has(address),
  );
  const names = [...new Set(waiting.map(({ name }) => name))];
  const isNamed = names.length > 0 || rest.length === 0 || (!starts && included.length > 0);
  const access = part.plan === undefined ? [] : summary.access.filter(isOwn);
  const staysOpen = names.length > 0 && access.some(({ removes }) => removes);
  const { exposure, notes } = exposureOf(part.plan ? summary.exposure : [], isOwn, names);
  return {
    ...part,
    plan: part.plan && withAllOutputs(part.plan, planned.plan),
    warnings,
    access,
    exposure,
    pending: isNamed ? names : [plural(rest.length, "other resource")],
    notes: [...(staysOpen ? [OPEN_LINKS] : []), ...(rest.length > 0 ? notes : [])],
  };
}

/** The ways that a part changes. A change for all stacks also concerns the services without pending changes. */
function exposureOf(all: Summary["exposure"], isOwn: (item: Item) => boolean, pending: readonly string[]) {
  if (!all.some(({ name }) => name === ALL_STACKS)) return { exposure: all.filter(isOwn), notes: [] };
  return {
    exposure: all.filter(({ name }) => !pending.includes(name)),
    notes: [`the changes for ${ALL_STACKS} may be incomplete until you deploy the whole stack`],
  };
}

function partRefusal({ planned, included, starts = true }: Whole, harm: string): Error {
  const fact = starts
    ? `${nameList(included.map(({ name }) => name))} cannot be deployed alone`
    : "--no-start is not possible";
  return new Error(`${fact}, because ${harm}; deploy the whole stack: npx ${COMMAND} deploy ${planned.name}`);
}

/** A plan with targets lacks the outputs that it does not write. The summary finds the machines in those. */
function withAllOutputs(part: Plan, whole: Plan = {}): Plan {
  const preserved = Object.entries(whole.output_changes ?? {}).map(
    ([name, { before }]) => [name, { actions: ["no-op"], before, after: before }] as const,
  );
  return { ...part, output_changes: { ...Object.fromEntries(preserved), ...part.output_changes } };
}

/** The change among the targets that concerns all services. */
function harmOf(
  { machines, data }: Summary,
  tasks: readonly Job[],
  targets: ReadonlySet<string>,
): string | undefined {
  const isTarget = ({ addresses }: Item) => addresses.some((address) => targets.has(blockOf(address)));
  const machine = machines.find(({ action }) => !["create", "set-up", "update"].includes(action));
  if (machine !== undefined) return `the stack would also ${machine.action} ${machine.name}`;
  const lost = data.find((item) => item.action !== "may-lose" && isTarget(item));
  if (lost !== undefined) return `the stack also removes or moves ${lost.name}`;
  const hasNewMaster = tasks.some(
    ({ resource }) => resource.before && changedTriggers(resource).some((name) => name.startsWith("master_")),
  );
  return hasNewMaster ? "a new master needs all services" : undefined;
}
