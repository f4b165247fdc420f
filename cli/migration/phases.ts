/**
 * The order of a migration. After an interruption, each phase runs again, unless the journal on the masters shows that a later one has
 * made that harmful.
 */
import type { OldStack } from "./facts";
import { filledEntry, isFilled, READY, stackEntry, taskEntry } from "./journal";
import type { Machines } from "./machines";
import type { ClusterPlan } from "./plan";
import { savedFolders } from "./saved-data";
import type { Stack } from "./stack";

export type MachineWork = Omit<Machines, "cluster">;
export type StackWork = Omit<Stack, "deployed" | "tryBuilds">;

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

/** Runs the phases that are left. The stacks are in the order of their dependencies. */
export async function migrateAll(
  clusters: readonly MigratedCluster[],
  stacks: readonly MigratedStack[],
): Promise<void> {
  const all = clusters.map(({ plan, machines }) => new Progress(plan, machines));
  for (const { work } of stacks) await work.saveState();
  for (const cluster of all) if (cluster.needsRenewal) await stopCluster(cluster);
  for (const stack of stacks) await deployStack(stack, all);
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

async function deployStack({ stack, work }: MigratedStack, all: readonly Progress[]): Promise<void> {
  const clusters = all.filter(({ plan }) => plan.stacks.includes(stack));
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
  const oneOffTasks = plan.finished.filter(({ now }) => names.includes(now.name) && !now.isJob);
  const completed = stackEntry("completed", stack.state.lineage);
  if (oneOffTasks.length === 0 || journal.includes(completed)) return;
  await work.install([plan], oneOffTasks);
  for (const oneOff of oneOffTasks) await machines.complete(plan, oneOff);
  await cluster.add(completed);
}

/** A cluster with its growing journal. */
class Progress implements MigratedCluster {
  public readonly journal: string[];

  constructor(
    public readonly plan: ClusterPlan,
    public readonly machines: MachineWork,
  ) {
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
