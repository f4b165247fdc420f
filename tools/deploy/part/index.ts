/** Plans a deploy of some services, which leaves the other changes of their stack pending. */
import { COMMAND } from "../../terminal/command-name";
import { plural } from "../../terminal/plural";
import type { Plan } from "../../terraform/plan";
import type { PlannedStack, StackRunner } from "../../terraform/stack-runner";
import { askMasters, type DeployPlan, summarize, type Summary } from "../summary";
import { type Change, changesOf } from "../summary/changes";
import { nameList } from "../summary/name-list";
import type { Item } from "../summary/summary";
import { changedTriggers, type Job, type Tasks } from "../summary/tasks";
import { removalsOf } from "./applications";
import { blockOf } from "./dependencies";
import { stackPart } from "./stack-part";

/** The plan of a whole stack, and the services and jobs to take from it. */
export interface Whole {
  readonly planned: PlannedStack;
  readonly changes: readonly Change[];
  readonly tasks: Tasks;
  readonly included: readonly Job[];
  /** The applications of which all members are included. */
  readonly applications?: readonly string[];
}

/**
 * @param replaced resources to replace, as far as these services need them
 * @throws Error if the services cannot be deployed without a change that takes others down
 */
export async function planPart(
  runner: StackRunner,
  { planned, changes, tasks, included, applications = [] }: Whole,
  replaced: readonly string[],
  signal: AbortSignal,
): Promise<DeployPlan> {
  const answers = await askMasters(planned);
  const summary = summarize(planned, answers);
  const { leaving, orphans } = removalsOf(applications, changes, tasks, answers);
  const isOwn = (item: Item) =>
    included.some(({ name, resource }) => name === item.name && resource.cluster === item.cluster) ||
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
  );
  const harm = harmOf(summary, [...tasks.services, ...tasks.jobs], new Set(targets));
  if (harm !== undefined) {
    throw new Error(
      `${nameList(included.map(({ name }) => name))} cannot be deployed alone, because ${harm}; ` +
        `deploy the whole stack: npx ${COMMAND} deploy ${planned.name}`,
    );
  }
  const scope = {
    targets: [...targets, ...orphans],
    replaced: replaced.filter((address) => needed.has(address)),
  };
  const hasWork = scope.replaced.length > 0 || planned.plan !== undefined;
  const part = hasWork ? await runner.planVariant(template, scope, signal) : planned;
  const applied = new Set(
    changesOf(part.plan ?? {}, template).flatMap(({ action, address }) => (action ? address : [])),
  );
  const rest = changes.filter(({ action, address }) => action !== undefined && !applied.has(address));
  const names = [...new Set(waiting.map(({ name }) => name))];
  const pending = names.length > 0 || rest.length === 0 ? names : [plural(rest.length, "other resource")];
  const access = part.plan === undefined ? [] : summary.access.filter(isOwn);
  const staysOpen = names.length > 0 && access.some(({ detail }) => detail.includes("removes"));
  return {
    ...part,
    plan: part.plan && withAllOutputs(part.plan, planned.plan),
    access,
    pending,
    notes: staysOpen ? ["removed links stay open until you deploy the whole stack"] : [],
  };
}

/** A plan with targets lacks the outputs that it does not write. The summary finds the machines in those. */
function withAllOutputs(part: Plan, whole: Plan = {}): Plan {
  const kept = Object.entries(whole.output_changes ?? {}).map(
    ([name, { before }]) => [name, { actions: ["no-op"], before, after: before }] as const,
  );
  return { ...part, output_changes: { ...Object.fromEntries(kept), ...part.output_changes } };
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
