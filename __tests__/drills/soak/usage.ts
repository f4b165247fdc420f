/** A machine's use of resources at one moment: amounts by kind and owner, such as `descriptors of mesos-master.service`. */
export type Usage = Readonly<Record<string, number>>;

/** How much each kind may grow, in its own unit. Each is less than one for each run of the job between the two looks. */
const SLACK: Readonly<Record<string, number>> = {
  processes: 3,
  descriptors: 12,
  files: 12,
  mounts: 3,
  interfaces: 3,
  groups: 6,
  memory: 32 * 1024,
  disk: 2 * 1024,
};

/** Heaps also grow by a part of their size before their garbage is collected. */
const MEMORY_SHARE = 0.25;

/** Adds up the lines of `usage.sh`. */
export function parseUsage(text: string): Usage {
  const usage: Record<string, number> = {};
  for (const [, kind, amount, owner = ""] of text.matchAll(/^(\w+) (\d+)\s(.+)$/gm)) {
    const key = `${kind} of ${ownerName(owner)}`;
    usage[key] = (usage[key] ?? 0) + Number(amount);
  }
  return usage;
}

/** Control groups of tasks, and units of one template, have new names all the time, and count together. */
function ownerName(owner: string): string {
  if (/^\/mesos(\/|$)/.test(owner)) return "tasks";
  return /([^/]+\.service)(\/|$)/.exec(owner)?.[1]?.replace(/@.*/, "@") ?? owner;
}

/** Adds up the samples of machines between which tasks move. */
export function together(machines: readonly (readonly Usage[])[]): Usage[] {
  const sums: Record<string, number>[] = [];
  for (const [index, usage] of machines.flatMap((samples) => [...samples.entries()])) {
    const sum = (sums[index] ??= {});
    for (const [key, amount] of Object.entries(usage)) sum[key] = (sum[key] ?? 0) + amount;
  }
  return sums;
}

/**
 * The median of an amount in the second quarter of a run, and its minimum in the last one. Processes and files come and go at any moment,
 * but only a leak keeps the amount above its usual value. In the first quarter, caches fill.
 */
export function levels(samples: readonly Usage[], key: string): [early: number, late: number] {
  const quarter = Math.floor(samples.length / 4);
  const sorted = (part: readonly Usage[]) =>
    part.map((usage) => usage[key] ?? 0).sort((one, other) => one - other);
  const median = sorted(samples.slice(quarter, 2 * quarter))[Math.floor(quarter / 2)];
  return [median ?? 0, sorted(samples.slice(-quarter))[0] ?? 0];
}

/** Describes all that has not stayed level. */
export function growths(samples: readonly Usage[]): string[] {
  if (samples.length < 4) throw new Error(`a level needs at least 4 samples, got ${samples.length}`);
  return [...new Set(samples.flatMap((usage) => Object.keys(usage)))].flatMap((key) => {
    const [kind = ""] = key.split(" ");
    const [early, late] = levels(samples, key);
    const slack = (SLACK[kind] ?? 0) + (kind === "memory" ? early * MEMORY_SHARE : 0);
    return late > early + slack ? [`${key} grew from ${early} to ${late}`] : [];
  });
}
