import { resourcesOf } from "../summary/changes";
import { masterLosses } from "../../inspect/plan-guard";
import { COMMAND, print } from "../../../client/terminal/print";
import { targetsBeside, targetsBesideAgentCheck } from "../agent-check";
import type { Plan } from "../../../client/terraform/plan";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { applyShown } from "../apply";
import type { PlannedStack, PlanScope, StackRunner } from "../../../client/terraform/stack-runner";
import {
  allowingLoss,
  type DeployedVolume,
  foldersOnAws,
  removedVolumes,
} from "../../../client/cluster/volumes/deployed-volumes";
import {
  changedMachines,
  isMaster,
  type NamedMachine,
  type OutdatedMachine,
  outdatedMachines,
  targetsBesideSubnets,
} from "../../../client/cluster/machines/outdated";
import { type OutdatedGroup, outdatedGroups } from "../../../client/cluster/machines/scaling-groups";
import { refuseLostData } from "../data-guard";
import { previewUploads, fetchDeclarations, summarize } from "../summary";
import { isOfTask } from "../summary/tasks";
import { editedServices, type EditOptions, effectLines, refuseEdits } from "./other-edits";
import { REPLACING } from "../../../lib/contracts/terraform-names";

/** A stack with machines, and those that differ from what it declares. */
export class MachineStack {
  /**
   * Plans to replace every machine, because only then does Terraform show the attributes of a new one. Nothing is applied.
   *
   * @throws Error if Terraform fails
   */
  public static async plan(
    runner: StackRunner,
    cluster: DeployedCluster,
    edits: EditOptions,
  ): Promise<MachineStack> {
    // for all further plans of this command, also those of other stacks
    process.env[`TF_VAR_${REPLACING}`] = "true";
    const addresses = await runner.read("state", "list");
    const instances = addresses.filter((address) => /^(?:module\..+\.)?aws_instance\./.test(address));
    const allowed = runner.withEnvironment(allowingLoss(foldersOnAws(cluster)));
    return allowed.withPlan({ replaced: instances }, ({ plan = {} }) => {
      const alone = masterLosses(plan).filter(({ masters }) => masters === 1);
      const onlyMasters = alone.flatMap(({ lost }) => lost.map(({ address }) => address));
      const [machines, groups] = [
        outdatedMachines(plan, cluster.name),
        outdatedGroups(plan, runner.template),
      ];
      const [targets, forAgents] = [
        targetsBesideSubnets(plan, runner.template),
        targetsBesideAgentCheck(plan, runner.template),
      ];
      return new MachineStack(runner, machines, groups, onlyMasters, targets, forAgents, edits);
    });
  }

  private lacksTasks = false;

  private constructor(
    private readonly runner: StackRunner,
    /** The machines that differ, in the order in which they can be replaced. */
    public readonly outdated: readonly OutdatedMachine[],
    /** Groups that AWS scales, with machines that differ. Terraform cannot replace these. */
    public readonly groups: readonly OutdatedGroup[],
    /** Addresses of masters that are the only one of their cluster. */
    public readonly onlyMasters: readonly string[],
    /** Resources to which plans are limited, so that they keep subnets with machines; none if they need no limit. */
    private readonly targets: readonly string[],
    /** The same for plans that replace only agents, so that they leave out tasks which need renewed ones. */
    private readonly agentTargets: readonly string[],
    public readonly edits: EditOptions,
  ) {}

  /** Whether it has subnets that it no longer declares. Replacing machines keeps these. */
  public get hasFormerSubnets(): boolean {
    return this.targets.length > 0;
  }

  /**
   * Replaces machines. The tasks of a new master must not start before it has their records and folder volumes. So they are left out, and
   * `deployTasks` must follow.
   *
   * @param folders the folder volumes that go with them
   * @param before runs once the plan is accepted
   * @throws Error if the stack would change other machines at the same time, or has edits that are not allowed
   */
  public async replace(
    machines: readonly NamedMachine[],
    folders: readonly DeployedVolume[],
    before?: () => Promise<void>,
  ): Promise<void> {
    const addresses = machines.map(({ address }) => address);
    const runner = this.runner.withEnvironment(allowingLoss(folders));
    let targets = this.targetsFor(machines);
    if (machines.some(isMaster)) {
      const first = await runner.withPlan({ targets, replaced: addresses }, async (planned) => {
        await checkPlan(planned, this.edits, addresses);
        const tasks = resourcesOf(runner.template).flatMap((one) => (isOfTask(one) ? one.address : []));
        return targetsBeside(tasks, planned.plan ?? {}, runner.template);
      });
      this.lacksTasks = first.length > 0;
      if (this.lacksTasks) targets = first;
    }
    const options = { except: addresses, before, edits: this.edits };
    await applyPreservingMachines(runner, { targets, replaced: addresses }, options);
  }

  /** Deploys the tasks that `replace` has left out, if any. For `handedOver`, see `ApplyOptions`. */
  public async deployTasks(handedOver: readonly string[]): Promise<void> {
    const options = { ...ALREADY_CHECKED, handedOver };
    if (this.lacksTasks) await applyPreservingMachines(this.runner, { targets: this.targets }, options);
    this.lacksTasks = false;
  }

  /** A new master needs all tasks. Agents are renewed before it. */
  private targetsFor(machines: readonly NamedMachine[]): readonly string[] {
    const { targets, agentTargets } = this;
    if (agentTargets.length === 0 || machines.some(isMaster)) return targets;
    return targets.length === 0 ? agentTargets : targets.filter((address) => agentTargets.includes(address));
  }
}

/** Options for `applyPreservingMachines`. */
export interface ApplyOptions {
  /** Addresses of the machines that the plan may change. */
  readonly except?: readonly string[];
  /** Whether edits of live services are refused. Their restart may lose the data in their containers. */
  readonly preservesServices?: boolean;
  /** Runs once the plan is accepted, so that a refused one stops no task. */
  readonly before?: () => Promise<void>;
  /** If set, other edits are checked against it, and printed. */
  readonly edits?: EditOptions;
  /** As for `effectLines`. */
  readonly handedOver?: readonly string[];
}

/** Options for a stack that has passed `checkPlan` before services were stopped. To refuse its edits now would leave those down. */
export const ALREADY_CHECKED: ApplyOptions = { edits: { withEdits: true } };

/**
 * Refuses a plan as `applyPreservingMachines` would, for a command that applies it only in a later phase.
 *
 * @param except addresses of the machines that it may change
 */
export async function checkPlan(
  planned: PlannedStack,
  edits: EditOptions,
  except: readonly string[] = [],
): Promise<void> {
  refuseOtherChanges(planned.plan ?? {}, except);
  if (!edits.movesData) await refuseLostData(planned);
  refuseEdits(planned, await fetchDeclarations(planned), edits);
}

/**
 * Makes a plan, and applies it.
 *
 * @throws Error if it would change machines or remove volumes
 */
export async function applyPreservingMachines(
  runner: StackRunner,
  scope: PlanScope,
  { except = [], preservesServices, before, edits, handedOver }: ApplyOptions = {},
): Promise<void> {
  await runner.withPlan(scope, async (planned) => {
    refuseOtherChanges(planned.plan ?? {}, except);
    if (!edits?.movesData) await refuseLostData(planned);
    const edited = preservesServices ? editedServices(planned) : [];
    if (edited.length > 0)
      throw new Error(
        `your program would also change or remove ${edited.join(", ")}; take that change back for now, or deploy it first`,
      );
    if (edits !== undefined && planned.plan !== undefined) {
      const responses = await fetchDeclarations(planned);
      refuseEdits(planned, responses, edits);
      const summary = summarize(planned, responses, await previewUploads(planned));
      effectLines(planned.name, summary, handedOver).forEach(print);
    }
    await before?.();
    await applyShown(runner, planned);
  });
}

function refuseOtherChanges(plan: Plan, except: readonly string[]): void {
  const others = changedMachines(plan).filter(({ address }) => !except.includes(address));
  if (others.length > 0) {
    const changes = others.map(({ name, verb }) => `${verb} ${name}`).join(", ");
    throw new Error(
      `the stack would also ${changes}; take that change back for now, or deploy it first. ` +
        `If machines are lost, name them all: npx ${COMMAND} replace MACHINE…`,
    );
  }
  const removed = removedVolumes(plan);
  if (removed.length > 0) {
    throw new Error(
      `the stack would also remove these volumes: ${removed.join(", ")}; declare them again, or deploy first`,
    );
  }
}
