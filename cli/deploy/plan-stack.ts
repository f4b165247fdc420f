/** The plan of one stack for `deploy` and `diff`, with all that the state alone does not show. */
import { oldFormats } from "../../client/cluster/old-formats";
import { clustersWithoutSecret } from "../../client/cluster/state-copy";
import { type Block, type Template, localProvisionersIn } from "../../client/stacks/template";
import { TerraformFailure } from "../../client/terraform/run-terraform";
import type { PlannedStack, StackRunner } from "../../client/terraform/stack-runner";
import { ERROR_CODES } from "../../lib/contracts/condition-marks";
import type { Choice } from "./chosen-services";
import { refuseLostData } from "./data-guard";
import { leftAtDeploy } from "./leftovers";
import { refuseMistakenPreview } from "./mistaken-preview";
import { planPart, planUnstarted } from "./part";
import { withoutRefusals } from "./part/records";
import { withAwaited } from "./part/stack-part";
import { plannedCommits } from "./planned-commits";
import type { PromotionOptions } from "./promotion";
import { findPulls } from "./pull";
import { checkPulledDatabases } from "./pulled-databases";
import type { Session } from "./session";
import { fetchDeclarations, type DeployPlan } from "./summary";
import { type Change, changesOf, resourcesOf, uploadsAmendments } from "./summary/changes";
import { fetchKnownImages } from "./summary/images";
import { isInstalled, type Task, tasksOf } from "./summary/tasks";
import { UnfinishedMoves } from "./unfinished-moves";

/** Options of `deploy` and `diff` that add to a plan. */
export interface PlanOptions extends PromotionOptions {
  /** Whether tags get the digests that they have in their registries now. */
  readonly pull?: boolean;
  /** Whether everything is installed again, as with a new value of `repair`. */
  readonly repair?: boolean;
  /** False with `--no-start`. */
  readonly start?: boolean;
  /** With that: whether unchanged services and jobs are installed too, so that the next deploy starts them and repeats the jobs. */
  readonly reinstalls?: boolean;
}

/** Plans the stacks of one command. */
export class StackPlanner {
  public readonly moves: UnfinishedMoves;

  constructor(
    private readonly session: Session,
    private readonly choice: Choice,
    private readonly options: PlanOptions,
  ) {
    this.moves = new UnfinishedMoves(session);
  }

  /** Whether the command line asks for only a part of a stack. */
  public isPart({ name }: StackRunner): boolean {
    return this.choice.services.has(name) || this.options.start === false;
  }

  /**
   * The plan of the whole stack, from its state alone.
   *
   * @throws Error if a service would lose its data, unless only a part is deployed: `completed` checks that
   */
  public async first(runner: StackRunner, signal = this.session.stop.signal): Promise<DeployPlan> {
    if (this.options.start !== false) this.moves.prefetch(runner);
    if (this.isPart(runner)) {
      const lenient = withoutRefusals(runner.template);
      const replaced = this.reinstalled(runner);
      if (lenient === undefined) return runner.plan(false, signal, [], replaced);
      return { ...(await runner.planVariant(lenient, { replaced }, signal)), template: runner.template };
    }
    const planned = await runner.plan(false, signal, [], this.repaired(runner));
    oldFormats().refuseRenamedCluster(planned.plan);
    return { ...planned, warnings: await refuseLostData(planned) };
  }

  /** The plan to apply. It is the first one, unless the masters or the registries add to it, or only some services are named. */
  public async completed(runner: StackRunner, planned: DeployPlan): Promise<DeployPlan> {
    await refuseMistakenPreview(planned);
    const { session } = this;
    const { plan, template } = planned;
    const changes = plan === undefined ? resourcesOf(template) : changesOf(plan, template);
    const tasks = tasksOf(changes);
    const names = this.choice.services.get(runner.name);
    const named = tasks.all.filter(({ name }) => names?.includes(name) ?? true);
    let included = withAwaited(tasks, named);
    if (this.options.start === false) {
      const whole = { planned, changes, tasks, included };
      const part = await planUnstarted(runner, whole, this.reinstalled(runner), session.stop.signal);
      return { ...part, origin: await plannedCommits(part, included) };
    }
    const awaited = included.slice(named.length).filter(({ run }) => run !== undefined);
    const { promotion } = this.options;
    const pulls = this.options.pull === true || promotion !== undefined;
    const pulled = pulls ? await findPulls(session, planned, tasks, named, awaited, promotion) : [];
    const ofDatabases = checkPulledDatabases(changes, pulled);
    included = withAwaited(tasks, [...included, ...pulled.flatMap((one) => one.jobs)]);
    const added = [
      ...(await this.moves.toReplace(planned)),
      ...pulled.flatMap((one) => one.replaced),
      ...lostSecretCopies(changes),
    ];
    if (changes.some((one) => one.isTainted))
      added.push(...(await undoneAmong(named, planned, names !== undefined)));
    const replaced = [...new Set([...this.repaired(runner), ...added])];
    let last: DeployPlan = planned;
    const applications = this.choice.applications?.get(runner.name);
    const part = { planned, changes, tasks, included, applications };
    if (names !== undefined) last = await planPart(runner, part, replaced, session.stop.signal);
    else if (added.length > 0) last = await runner.plan(false, session.stop.signal, [], replaced);
    return {
      warnings: planned.warnings,
      ...last,
      origin: await plannedCommits(last, included),
      promoted: await promotion?.choose(
        last,
        included.map(({ name }) => name),
        session.stop.signal,
      ),
      pulls: pulls ? pulled.flatMap((one) => one.pulls) : undefined,
      followers: pulled.flatMap((one) => one.followers ?? []),
      knownImages: await fetchKnownImages(planned, changes),
      leftovers: names ? [] : await leftAtDeploy(planned, this.moves.queryOnce, session.stop.signal),
      pins: pulled.flatMap((one) => one.pins),
      notes: [last, ...pulled].flatMap((one) => one.notes ?? []).concat(ofDatabases),
    };
  }

  /** A job runs again if it gets a new `Version`. */
  private reinstalled({ template }: StackRunner): string[] {
    const { all = [] } = this.options.reinstalls ? tasksOf(resourcesOf(template)) : {};
    return all.map(({ version, resource }) => (version ?? resource).address);
  }

  private repaired({ template }: StackRunner): string[] {
    return this.options.repair ? repairedResources(template) : [];
  }
}

/** The resources of services that have returned with a failed one, if this deploy may lack the provisioner that updates them. */
async function undoneAmong(
  tasks: readonly Task[],
  planned: PlannedStack,
  isPart: boolean,
): Promise<string[]> {
  const isRepeated = ({ resource }: Task): boolean =>
    !isPart && resource.metadata.installs?.isOfWholeUpdate === true;
  const resting = tasks.filter((one) => !isInstalled(one) && !isRepeated(one));
  if (resting.length === 0) return [];
  const responses = await fetchDeclarations(planned);
  return resting.flatMap(({ name, resource }) =>
    responses.get(resource.cluster)?.get(name)?.isUndone ? resource.address : [],
  );
}

/** The resources that give the masters of a cluster its secret, if none of them has it any more. */
function lostSecretCopies(changes: readonly Change[]): string[] {
  const clusters = clustersWithoutSecret();
  return changes.flatMap(({ address, metadata }) =>
    clusters.includes(metadata.keepsSecretOf ?? "") ? address : [],
  );
}

/** The resources that a new value of `repair` would replace. To replace them by name leaves nothing for the next deploy to undo. */
export function repairedResources(template: Template): string[] {
  return resourcesOf(template)
    .filter((one) => {
      const isOurs =
        localProvisionersIn(one.block).length > 0 ||
        (one.cluster !== undefined && one.block?.provisioner !== undefined);
      return uploadsAmendments(one) || (isOurs && "repair" in ((one.block?.triggers ?? {}) as Block));
    })
    .map(({ address }) => address);
}

/** Whether Terraform has refused a plan at the gate of an earlier format. */
export function needsMigration(error: unknown): boolean {
  return error instanceof TerraformFailure && error.hasCode(ERROR_CODES.oldFormat);
}
