/** The migration's work with Terraform on a stack. */
import * as os from "node:os";
import * as path from "node:path";
import { exists } from "../../lib/contracts/existence";
import { withPins } from "../../client/cluster/pins";
import { withStateUpload } from "../../client/cluster/state-copy";
import { writeWhole } from "../../client/system/write-whole";
import { type ApplyOptions, applyPlan, confirm } from "../deploy/apply";
import type { Session } from "../deploy/session";
import { print, progress } from "../../client/terminal/print";
import type { PlannedStack, StackRunner } from "../../client/terraform/stack-runner";
import { resourcesOf } from "../deploy/summary/changes";
import type { Pair } from "./differences";
import { gatesOf, throughGates } from "./gate";
import type { FoundStack } from "./old-stacks";
import { deletedBy, otherLines } from "./other-edits";
import type { ClusterPlan } from "./plan";
import {
  besideTasks,
  newImages,
  setUpScripts,
  withoutRepeats,
  withRenewedMachines,
  withUnstarted,
} from "./stack-parts";
import { instancesIn, storedState } from "./state";
import { Builder } from "../../client/cluster/provisioners/builder";

/** The work with Terraform on one stack. */
export class Stack {
  /** The stack with the plan that has started its tasks in this run. */
  public deployed?: PlannedStack;
  private readonly runner: StackRunner;
  private readonly signal: AbortSignal;

  constructor(
    private readonly session: Session,
    private readonly options: ApplyOptions,
    private readonly found: FoundStack,
    /** Called with each line of an apply. */
    private readonly hear: (line: string) => void,
  ) {
    this.runner = throughGates(found.runner, "running");
    this.signal = session.stop.signal;
  }

  /** Builds the images that these clusters lack, on this computer only. */
  public async tryBuilds(plans: readonly ClusterPlan[]): Promise<void> {
    const { template, folder } = this.runner;
    const builds = newImages(template, plans);
    try {
      for (const build of builds)
        await Builder.choose().try({ ...build, files: path.join(folder, build.files) });
    } catch (error) {
      throw new Error(
        `${(error as Error).message}\nan image could not be built, so the cluster was not stopped; fix the build, and deploy again`,
      );
    }
  }

  /** Stores a copy of the state on this computer. A later run retains the copy of the first. */
  public async saveState(): Promise<void> {
    const { name, state } = this.found.stack;
    const file = path.join(os.homedir(), ".cdktf-mesos/migrated-states", `${name}-${state.lineage}.tfstate`);
    if (exists(file)) return;
    writeWhole(file, JSON.stringify(state), { mode: 0o600 });
    progress(`${name}: a copy of the old state is in ${file}; delete it once all works`);
  }

  /** Takes the scripts that have set up the retired parts out of the state, so that they run again. Unlike `-replace`, this outlasts an interrupted apply. */
  public async forget(plans: readonly ClusterPlan[]): Promise<void> {
    const { runner } = this;
    const state = await storedState(runner);
    const addresses = setUpScripts(runner.template, plans).filter(
      (one) => instancesIn(state, one.split(".")[1] ?? "").length > 0,
    );
    if (addresses.length === 0) return;
    await withStateUpload(
      runner.name,
      async () => void (await runner.read("state", "rm", "-backup=-", ...addresses)),
    );
  }

  /**
   * Deploys all but the tasks. AWS starts the machines of a new group with the new scripts.
   *
   * @param plans those of the clusters whose machines are retired
   */
  public async setUp(plans: readonly ClusterPlan[]): Promise<void> {
    const { runner, signal } = this;
    const groups = resourcesOf(runner.template)
      .filter(
        ({ type, cluster }) => type === "aws_autoscaling_group" && plans.some(({ name }) => name === cluster),
      )
      .map(({ address }) => address);
    progress(`${runner.name}: setting up all but the tasks`);
    const scope = { targets: besideTasks(runner.template, this.found.planned?.plan), replaced: groups };
    await this.apply(runner.planVariant(withRenewedMachines(runner.template, plans), scope, signal));
  }

  /** Installs services without starting them. */
  public async install(plans: readonly ClusterPlan[], services: readonly Pair[]): Promise<void> {
    const { runner, signal } = this;
    const targets = services.map(({ now }) => now.address);
    progress(`${runner.name}: installing the one-off tasks that have completed`);
    await this.apply(
      runner.planVariant(withUnstarted(runner.template, services), { targets }, signal),
      plans,
    );
  }

  /** Deploys all, but starts no service that was stopped, and runs no job that has finished. */
  public async deploy(plans: readonly ClusterPlan[]): Promise<void> {
    const { runner, signal } = this;
    progress(`${runner.name}: starting the tasks`);
    const planning = runner.planVariant(withoutRepeats(runner.template, plans), {}, signal);
    await this.apply(planning, plans);
    this.deployed = await planning;
  }

  public async recordFormat(): Promise<void> {
    const runner = throughGates(this.found.runner, "done");
    const gates = gatesOf(runner.template).map(({ address }) => address);
    progress(`${runner.name}: recording the format`);
    await this.apply(runner.plan(false, this.signal, [], gates), [], runner);
  }

  /** @param plans those whose tasks keep the digests of their images */
  private async apply(
    planning: Promise<PlannedStack>,
    plans: readonly ClusterPlan[] = [],
    runner = this.runner,
  ): Promise<void> {
    const { session, options, hear, found } = this;
    const pins = plans.flatMap(({ facts }) =>
      facts.tasks.flatMap(({ name, pin }) => (pin ? { name, ...pin } : [])),
    );
    try {
      const planned = await planning;
      this.signal.throwIfAborted();
      if (deletedBy(planned.plan).some((address) => !deletedBy(found.planned?.plan).includes(address))) {
        otherLines(planned).forEach(print);
        await confirm("The plan of the migration did not show all of this. Go on?", options, this.signal);
      }
      if (planned.plan !== undefined)
        await withPins(pins, () => applyPlan(session, runner, planned, options, hear));
    } finally {
      runner.discardPlan();
    }
  }
}
