/** The first session of `deploy --data-from`: it shows the plan, asks, and creates the volumes that are missing. */
import { clusterOf, type DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import { refuseUnfinishedRecovery } from "../../../client/cluster/state-copy";
import { print } from "../../../client/terminal/print";
import { isProvisionerType } from "../../../client/terraform/plan";
import type { PlannedStack, StackRunner } from "../../../client/terraform/stack-runner";
import {
  dataLosses,
  knownServices,
  lossText,
  mountsOf,
  type ServiceData,
} from "../../../lib/contracts/data-losses";
import { PRODUCTION } from "../../../lib/contracts/environment-format";
import { asWord } from "../../../lib/contracts/manifest-format";
import { answerTo, confirm, showPlan } from "../apply";
import { type DeployOptions, deployStacks } from "../deploy";
import { deployedClusters, plannedCluster } from "../deployed-clusters";
import { StackPlanner } from "../plan-stack";
import type { Session } from "../session";
import type { DeployPlan } from "../summary";
import { changesOf, isDeleted } from "../summary/changes";
import { declarationsOn } from "../summary/masters";
import { type CopyPlan, planCopy } from "./rules";
import { isFolder, manifestsOn, type Source, sourceBeside } from "./source";
import { deployedTarget, type Target } from "./target";
import { planLines } from "./text";
import { findTransfers, requireSpace, type Transfer } from "./transfer";

export interface DataOptions extends DeployOptions {
  /** An environment, or the folder of a project. */
  readonly dataFrom?: string;
  /** The backups to take instead of its present data. */
  readonly backup?: readonly string[];
  /** The name of the cluster, typed in advance. */
  readonly confirmCluster?: string;
}

/** A copy to which the user has agreed. */
export interface Approved {
  readonly source: Source;
  readonly target: Target;
  readonly plan: CopyPlan;
  readonly transfers: readonly Transfer[];
  /** The plan of the deploy that follows it. */
  readonly shown: PlannedStack;
  /** Whether the target's volumes must be created or changed before the copy. */
  readonly needsVolumes: boolean;
  /** Whether the target was not deployed. */
  readonly isNew: boolean;
}

/**
 * @param origin the source, or the name of an environment to look for on the target's cluster
 * @returns undefined if that has no data there
 * @throws Error with the fix, if the copy or the deploy is refused, or the user does not agree
 */
export async function approveCopy(
  session: Session,
  target: Target,
  origin: Source | string,
  options: DataOptions,
): Promise<Approved | undefined> {
  refuseUnfinishedRecovery();
  // before any machine is created
  if (typeof origin !== "string") refuseLosses(origin, target, planCopy(origin, target));
  const runners = session.chosen.map(session.runnerOf);
  const index = runners.findIndex(({ name }) => name === target.stack);
  if (index > 0) await deployStacks(session, runners.slice(0, index), { ...options, skipUrlCheck: true });
  if (process.exitCode) throw new Error(`an earlier stack has a problem, so ${target.stack} got no data`);
  const shown = await planWhole(session, runners[index] as StackRunner, options);
  const { own, deployed } = await clustersOf(shown, target, session.stop.signal);
  const names = target.scope?.names ?? [];
  const source =
    typeof origin === "string" ? own && (await sourceBeside(own, { names, chosen: origin })) : origin;
  if (source === undefined) return undefined;
  if (deployed !== undefined || source.isBeside) await refuseSameCluster(source, target, deployed);
  const plan = planCopy(source, target);
  if (deployed !== undefined) await refuseOtherUsers(deployed, target, plan);
  const transfers = await findTransfers(source, plan, options.backup);
  const existing = deployed?.volumes?.map(({ name }) => name) ?? [];
  const needsVolumes =
    plan.volumes.some(({ to }) => !existing.includes(to.name)) || otherChanges(shown).length > 0;
  if (deployed !== undefined && !needsVolumes) await requireSpace(source, deployed, transfers);
  await showPlan(shown, options);
  if (shown.origin?.refusal !== undefined) throw new Error(shown.origin.refusal);
  planLines({ source, target }, plan, transfers, existing).forEach(print);
  await ask(source, target, options, session.stop.signal);
  return { source, target, plan, transfers, shown, needsVolumes, isNew: deployed === undefined };
}

/** A production goes on with the data, so its program counts as an edit of the source's: no service may start on an empty folder. */
function refuseLosses(source: Source, target: Target, { volumes }: CopyPlan): void {
  if (target.environment !== PRODUCTION || !isFolder(source.name)) return;
  const copied = volumes.map(({ from }) => from.name);
  const moves = (service: ServiceData): boolean =>
    target.data.some(({ task }) => task === service.task) ||
    mountsOf(service).some(({ volume }) => copied.includes(volume));
  const before = knownServices(source.manifests.flatMap(({ services }) => services)).filter(
    (service) => source.declarations.has(service.task) && moves(service),
  );
  const losses = dataLosses(before, target.data).filter(({ from }) => from !== undefined);
  if (losses.length > 0)
    throw new Error(
      `this program would not use all data of ${source.name}, so nothing was changed. Compared with that program:\n${lossText(losses)}`,
    );
}

async function planWhole(session: Session, runner: StackRunner, options: DataOptions): Promise<DeployPlan> {
  const planner = new StackPlanner(
    session,
    { stacks: [runner.name], services: new Map() },
    { ...options, start: true },
  );
  await runner.prepare(session.stop.signal);
  return planner.completed(runner, await planner.first(runner));
}

/** A new environment on a shared cluster is not deployed, but its plan names the machines. */
async function clustersOf(shown: PlannedStack, target: Target, signal: AbortSignal) {
  const isDeployed = (await deployedClusters(shown, signal)).some(({ name }) => name === target.clusterName);
  const deployed = isDeployed ? await deployedTarget(target) : undefined;
  const planned =
    target.environment === PRODUCTION ? undefined : plannedCluster(shown.plan, target.clusterName);
  const isGuest = planned !== undefined && target.scope !== undefined;
  return { deployed, own: isGuest ? await withKeyAgents(clusterOf(planned, shown.folder)) : deployed };
}

/** Two programs may reach one machine by different addresses, so the manifests show whose cluster it is. */
async function refuseSameCluster(source: Source, target: Target, deployed?: DeployedCluster): Promise<void> {
  if (target.scope !== undefined && target.environment !== PRODUCTION) return;
  const owners = deployed ? (await manifestsOn(deployed)).map(({ owner }) => owner.id) : [];
  if (!source.isBeside && !source.manifests.some(({ owner }) => owners.includes(owner.id))) return;
  throw new Error(
    `${target.environment} can get data only from another cluster, but ${source.name} runs on ${target.clusterName} too; ` +
      "to give it earlier data, use restore",
  );
}

/** This deploy could not stop or restart them. */
async function refuseOtherUsers(
  cluster: DeployedCluster,
  { stack }: Target,
  { volumes }: CopyPlan,
): Promise<void> {
  for (const { name, spec, owners = [] } of (await declarationsOn(cluster))?.values() ?? []) {
    const used = volumes.find(({ to }) =>
      spec?.volumes?.some(({ folder }) => folder.endsWith(`/${to.name}`)),
    );
    if (used && owners.length > 0 && !owners.some((one) => one.stack === asWord(stack)))
      throw new Error(
        `${name} of another stack mounts ${used.to.name}, which --data-from cannot restart; use backup and restore`,
      );
  }
}

/** The changes of a plan in a cloud, such as a larger disk. */
function otherChanges({ plan = {}, template }: Pick<PlannedStack, "plan" | "template">): string[] {
  return changesOf(plan, template)
    .filter(({ action, type }) => action !== undefined && !isProvisionerType(type))
    .map(({ action, address }) => `${action} ${address}`);
}

/** Whether a later plan does something that the user has not confirmed, as after a colleague's deploy. */
export function exceeds({ shown }: Approved, planned: PlannedStack): boolean {
  const listed = (one: PlannedStack): string[] => [
    ...otherChanges(one),
    ...changesOf(one.plan ?? {}, one.template).flatMap((change) =>
      change.type === "terraform_data" && !change.metadata.isGuard && isDeleted(change) ? change.address : [],
    ),
  ];
  const known = listed(shown);
  return planned.name !== shown.name || listed(planned).some((one) => !known.includes(one));
}

async function ask(source: Source, target: Target, options: DataOptions, signal: AbortSignal): Promise<void> {
  const { environment, clusterName } = target;
  if (environment !== PRODUCTION)
    return confirm(`Give ${environment} the data of ${source.name}, and deploy it?`, options, signal);
  const question = `This replaces the data of a PRODUCTION. To go on, type the name of its cluster, ${clusterName}:`;
  const typed = options.confirmCluster ?? (await answerTo(question, signal));
  if (typed !== clusterName) throw new Error(`that is not the name ${clusterName}, so nothing was changed`);
}
