/**
 * The order of a migration. After an interruption, each step is taken again, unless the journal on the masters shows that a later one has
 * made that harmful.
 */
import type { Copy } from "./container-data";
import type { Pair } from "./differences";
import type { Facts } from "./facts";
import { filledEntry, isFilled, READY, stackEntry, taskEntry } from "./journal";
import type { ClusterPlan, OldStack } from "./plan";
import { savedFolders } from "./saved-data";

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
  /** Records that these services are no one-time steps. */
  markServers(plan: ClusterPlan, names: readonly string[]): Promise<void>;
  /** Gives a deployed service its former number of replicas. */
  scale(service: Pair): Promise<void>;
  /**
   * Deletes copies that are in their volumes.
   *
   * @param isLast whether no other project is left to migrate, so that the copies of the launchers' folders go too
   */
  cleanUp(plan: ClusterPlan, filled: readonly Copy[], isLast: boolean): Promise<void>;
  /** Deletes the facts and the journal. */
  dropJournal(): Promise<void>;
}

/** The work with Terraform on one stack. */
export interface StackWork {
  /** Keeps a copy of the state on this computer. */
  saveState(): Promise<void>;
  /** Takes the scripts that have set up the retired parts out of the state, so that they run again. */
  forget(plans: readonly ClusterPlan[]): Promise<void>;
  /**
   * Deploys all but the tasks.
   *
   * @param plans those of the clusters whose machines are retired
   */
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
  readonly machines: MachineWork;
}

/** A stack under migration. */
export interface MigratedStack {
  readonly stack: OldStack;
  readonly work: StackWork;
}

/** Takes the steps that are left. The stacks are in the order of their dependencies. */
export async function migrateAll(
  clusters: readonly MigratedCluster[],
  stacks: readonly MigratedStack[],
): Promise<void> {
  const all = clusters.map((cluster) => new Progress(cluster));
  for (const { work } of stacks) await work.saveState();
  for (const cluster of all) if (cluster.needsRenewal) await stopCluster(cluster);
  for (const stack of stacks)
    await deployStack(
      stack,
      all.filter(({ plan }) => plan.stacks.includes(stack.stack)),
    );
  // No later deploy comes back to a stack that has the present format, so all that matters is cleaned up before.
  for (const { plan, machines, journal } of all) {
    const filled = savedFolders(plan.facts).filter((copy) => isFilled(journal, copy));
    await machines.cleanUp(plan, filled, plan.foreign.length === 0);
  }
  for (const { work } of stacks) await work.recordFormat();
  for (const { plan, machines } of all) if (plan.foreign.length === 0) await machines.dropJournal();
}

/**
 * A setup that was interrupted begins here again. Terraform may have recorded a script that it has cut off as done, and a master that is set
 * up in place would wait for the others.
 */
async function stopCluster({ plan, machines }: Progress): Promise<void> {
  if (plan.journal.length === 0) await machines.storeFacts(plan.facts);
  await machines.stopLaunchers(plan);
  await machines.endTasks(plan);
  await machines.retire(plan);
}

async function deployStack({ stack, work }: MigratedStack, clusters: readonly Progress[]): Promise<void> {
  const plansOf = (some: readonly Progress[]) => some.map(({ plan }) => plan);
  const forgotten = stackEntry("forgotten", stack.state.lineage);
  const fresh = clusters.filter(({ journal, needsRenewal }) => needsRenewal || !journal.includes(forgotten));
  if (fresh.length > 0) await work.forget(plansOf(fresh));
  // In every run, because the program may have other volumes or machines by now.
  await work.setUp(plansOf(clusters.filter(({ needsRenewal }) => needsRenewal)));
  for (const one of fresh) await one.add(forgotten, READY);
  // The deploy takes the removed tasks out of the state.
  for (const one of clusters) await one.add(...one.plan.removed.map((task) => taskEntry("removed", task)));
  for (const one of clusters) await restore(one, { stack, work });
  await work.deploy(plansOf(clusters));
  for (const one of clusters) {
    const { scaled, declared } = one.plan;
    for (const service of scaled.filter(({ now }) => now.stack === stack.name))
      await one.machines.scale(service);
    await one.add(
      ...declared.flatMap((task) => (task.stack === stack.name ? taskEntry("deployed", task) : [])),
    );
  }
}

/** Gives the tasks of a stack their data and their completions, before any of them starts. */
async function restore(cluster: Progress, { stack, work }: MigratedStack): Promise<void> {
  const { plan, machines, journal } = cluster;
  const names = plan.declared.flatMap((task) => (task.stack === stack.name ? task.name : []));
  for (const copy of plan.copies.filter(({ container, to }) => to && names.includes(container.name))) {
    await machines.fill(copy);
    await cluster.add(filledEntry(copy));
  }
  const servers = plan.servers.map(({ name }) => name).filter((name) => names.includes(name));
  if (servers.length > 0) await machines.markServers(plan, servers);
  const steps = plan.finished.filter(({ now }) => names.includes(now.name) && !now.isJob);
  const completed = stackEntry("completed", stack.state.lineage);
  if (steps.length === 0 || journal.includes(completed)) return;
  await work.install([plan], steps);
  for (const step of steps) await machines.complete(plan, step);
  await cluster.add(completed);
}

/** A cluster with its growing journal. */
class Progress implements MigratedCluster {
  public readonly plan: ClusterPlan;
  public readonly machines: MachineWork;
  public readonly journal: string[];

  constructor({ plan, machines }: MigratedCluster) {
    this.plan = plan;
    this.machines = machines;
    this.journal = [...plan.journal];
  }

  public get needsRenewal(): boolean {
    return this.plan.renewal !== "nothing" && !this.journal.includes(READY);
  }

  public async add(...entries: string[]): Promise<void> {
    const added = entries.filter((entry) => !this.journal.includes(entry));
    if (added.length > 0) await this.machines.note(...added);
    this.journal.push(...added);
  }
}
