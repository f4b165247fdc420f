/**
 * The order of a migration. Each step can be repeated after an interruption, until the next one has begun. A journal on the masters
 * has those that must not be repeated after that.
 */
import type { Copy } from "./container-data";
import type { Pair } from "./differences";
import { archiveName, type Facts } from "./facts";
import type { ClusterPlan, OldStack } from "./plan";

/** The work on the machines of one cluster. */
export interface MachineWork {
  /** Gives the masters the facts, and an empty journal. */
  storeFacts(facts: Facts): Promise<void>;
  /** Adds entries to the journal. */
  note(...steps: string[]): Promise<void>;
  /** Notes `HALTED`, stops the launchers, and saves their folders. No task starts afterwards. */
  stopLaunchers(plan: ClusterPlan): Promise<void>;
  /** Ends all tasks, and copies folders out of their containers. */
  endTasks(plan: ClusterPlan): Promise<void>;
  /** Removes the old launchers and their definitions, and the old nodes. */
  retire(plan: ClusterPlan): Promise<void>;
  /** Puts a copy into its volume. */
  fill(copy: Copy): Promise<void>;
  /** Records that an installed service has run to its end. */
  complete(plan: ClusterPlan, service: Pair): Promise<void>;
  /** Gives a deployed service its former number of replicas. */
  scale(service: Pair): Promise<void>;
  /**
   * Deletes the copies that are in their volumes.
   *
   * @param isLast whether no other stack needs the facts
   */
  cleanUp(plan: ClusterPlan, isLast: boolean): Promise<void>;
}

/** The work with Terraform on one stack. */
export interface StackWork {
  /** Builds the images that these clusters lack, on this computer only. */
  tryBuilds(plans: readonly ClusterPlan[]): Promise<void>;
  /** Keeps a copy of the state on this computer. */
  saveState(): Promise<void>;
  /** Takes the scripts that have set up the retired parts out of the state, so that they run again. */
  forget(plans: readonly ClusterPlan[]): Promise<void>;
  /** Deploys all but the tasks. */
  setUp(plans: readonly ClusterPlan[]): Promise<void>;
  /** Installs services without starting them. */
  install(plans: readonly ClusterPlan[], services: readonly Pair[]): Promise<void>;
  /** Deploys all, but starts no service that was stopped, and runs no job that has finished. */
  deploy(plans: readonly ClusterPlan[]): Promise<void>;
  recordFormat(): Promise<void>;
}

/** A cluster under migration. */
export interface MigratedCluster {
  readonly plan: ClusterPlan;
  /** The journal so far; undefined if the migration has not begun. */
  readonly done?: readonly string[];
  readonly machines: MachineWork;
}

/** A stack under migration. */
export interface MigratedStack {
  readonly stack: OldStack;
  readonly work: StackWork;
}

/** The journal's entry once the machines can run tasks again. */
export const READY = "ready";

/** Takes the steps that are left. The stacks are in the order of their dependencies. */
export async function migrateAll(
  clusters: readonly MigratedCluster[],
  stacks: readonly MigratedStack[],
): Promise<void> {
  const journals = clusters.map((cluster) => new Journal(cluster));
  const running = journals.flatMap(({ plan, hasBegun }) =>
    hasBegun || plan.renewal === "nothing" ? [] : plan,
  );
  for (const { stack, work } of stacks) {
    await work.tryBuilds(running.filter((plan) => plan.stacks.includes(stack)));
    await work.saveState();
  }
  for (const journal of journals) if (journal.plan.renewal !== "nothing") await stopCluster(journal);
  for (const stack of stacks) {
    const own = journals.filter(({ plan }) => plan.stacks.includes(stack.stack));
    await deployStack(stack, own);
  }
  for (const { work } of stacks) await work.recordFormat();
  for (const journal of journals) {
    const { plan, machines } = journal;
    await machines.cleanUp(
      plan,
      plan.foreign.every(({ name }) => journal.has(`deployed ${name}`)),
    );
  }
}

async function stopCluster(journal: Journal): Promise<void> {
  const { plan, machines } = journal;
  if (!journal.hasBegun) await machines.storeFacts(plan.facts);
  await journal.once("stopped", async () => {
    await machines.stopLaunchers(plan);
    await machines.endTasks(plan);
  });
  await journal.once("retired", () => machines.retire(plan));
}

async function deployStack({ stack, work }: MigratedStack, journals: readonly Journal[]): Promise<void> {
  const once = async (step: string, take: (plans: readonly ClusterPlan[]) => Promise<void>) => {
    // Other projects may have stacks of the same name.
    const entry = `${step} ${stack.state.lineage}`;
    const left = journals.filter((journal) => !journal.has(entry));
    if (left.length > 0) await take(left.map(({ plan }) => plan));
    for (const journal of left) await journal.add(entry);
  };
  await once("forgotten", (plans) => work.forget(plans));
  await once("set-up", (plans) => work.setUp(plans));
  const isOwn = ({ now }: Pair) => now.stack === stack.name;
  for (const journal of journals) {
    const { plan, machines } = journal;
    await journal.once(READY, () => undefined);
    const names = plan.declared.flatMap((task) => (task.stack === stack.name ? task.name : []));
    for (const copy of plan.copies.filter(({ container }) => names.includes(container.name)))
      await journal.once(`filled ${archiveName(copy.container, copy.path)}`, () => machines.fill(copy));
    const steps = plan.finished.filter((one) => isOwn(one) && !one.now.isJob);
    await journal.once(`completed ${stack.state.lineage}`, async () => {
      if (steps.length > 0) await work.install([plan], steps);
      for (const step of steps) await machines.complete(plan, step);
    });
  }
  await work.deploy(journals.map(({ plan }) => plan));
  for (const journal of journals) {
    const { plan, machines } = journal;
    for (const service of plan.scaled.filter(isOwn)) await machines.scale(service);
    const names = [...plan.declared.filter((task) => task.stack === stack.name), ...plan.removed];
    await journal.add(...names.map(({ name }) => `deployed ${name}`));
  }
}

class Journal {
  public readonly plan: ClusterPlan;
  public readonly machines: MachineWork;
  public readonly hasBegun: boolean;
  private readonly done: Set<string>;

  constructor({ plan, machines, done }: MigratedCluster) {
    this.plan = plan;
    this.machines = machines;
    this.hasBegun = done !== undefined;
    this.done = new Set(done);
  }

  public has(step: string): boolean {
    return this.done.has(step);
  }

  public async add(...steps: string[]): Promise<void> {
    await this.machines.note(...steps);
    for (const step of steps) this.done.add(step);
  }

  public async once(step: string, take: () => Promise<void> | undefined): Promise<void> {
    if (this.has(step)) return;
    await take();
    await this.add(step);
  }
}
