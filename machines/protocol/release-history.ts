/** Reads and merges histories. Each master keeps its own, and may lack releases, so masters and commands need the same rules. */
import type { History, LiveTask, Release } from "../../lib/contracts/release-format";

/** The history of a new master. */
export const NO_HISTORY: History = { base: [], releases: [], ancestries: [] };

/** Whether a release gives tasks another version. The others only act on what runs. */
export function changesVersions({ action }: Pick<Release, "action">): boolean {
  return ["deploy", "rollback", "remove"].includes(action);
}

/** The versions that the masters wanted at a time, by the names of the services and jobs. */
export function liveAt(history: Pick<History, "base" | "releases">, time = Infinity): Map<string, LiveTask> {
  return latestOf(versionsIn(history, time));
}

/** The versions that served at a time. An update counts from its first healthy replica, so one that has never started does not. */
export function servingAt(
  history: Pick<History, "base" | "releases">,
  time = Infinity,
): Map<string, LiveTask> {
  return latestOf(
    versionsIn(history, time).filter(({ servedAt = 0 }) => servedAt !== null && servedAt <= time),
  );
}

function latestOf(versions: readonly LiveTask[]): Map<string, LiveTask> {
  const live = new Map<string, LiveTask>();
  for (const task of versions) {
    if (task.isRemoved) live.delete(task.name);
    else live.set(task.name, task);
  }
  return live;
}

/** Each version that a service or a job has had until a time, the oldest first. A removal counts as one. */
export function versionsIn(
  { base, releases }: Pick<History, "base" | "releases">,
  until = Infinity,
): LiveTask[] {
  const all = [...base];
  const latest = new Map(base.map((task) => [task.name, task]));
  // Releases may overlap.
  const parts = releases
    .filter(changesVersions)
    .flatMap((release) => [...release.tasks, ...(release.kept ?? [])].map((part) => ({ release, part })))
    .filter(({ part }) => part.time <= until)
    .sort((one, other) => one.part.time - other.part.time);
  for (const { release, part } of parts) {
    const { id, action, person, stack } = release;
    const { time, commit, project, ignoredFiles } = part;
    const tasks = "names" in part ? part.names.flatMap((name) => latest.get(name) ?? []) : [part];
    for (const task of tasks) {
      const stackNow = stack ?? latest.get(task.name)?.stack;
      const next = {
        ...task,
        time,
        commit,
        project,
        ignoredFiles,
        release: id,
        action,
        person,
        stack: stackNow,
      };
      latest.set(task.name, next);
      all.push(next);
    }
  }
  return all;
}

/** One history with the releases of all. If several have a task in the same release, the first one counts. */
export function mergedHistory(all: readonly History[]): History {
  const shortest = all.reduce(
    (one, other) => ((other.since ?? 0) > (one.since ?? 0) ? other : one),
    NO_HISTORY,
  );
  const { since, base } = shortest;
  const byId = new Map<string, Release>();
  for (const history of all)
    for (const release of history.releases) {
      if (history !== shortest && release.time < (since ?? 0)) continue;
      const known = byId.get(release.id);
      byId.set(release.id, known === undefined ? release : mergedRelease(known, release));
    }
  const ancestries = all.flatMap((one) => one.ancestries);
  const longest = new Map(ancestries.map((one) => [one.id, one]));
  for (const one of ancestries)
    if (one.ancestors.length > (longest.get(one.id)?.ancestors.length ?? 0)) longest.set(one.id, one);
  return {
    since,
    base,
    releases: [...byId.values()].sort((one, other) => one.time - other.time),
    ancestries: [...longest.values()],
  };
}

/** Joins two parts or copies of a release. For a task that both have, the second only adds its digest, and when it began to serve. */
export function mergedRelease(one: Release, other: Release): Release {
  const others = new Map(other.tasks.map((task) => [task.name, task]));
  const own = one.tasks.map((task) => {
    const copy = others.get(task.name);
    others.delete(task.name);
    const digest = task.digest ?? (copy?.image === task.image ? copy?.digest : undefined);
    const served = [task, copy].flatMap((each) => (each?.hash === task.hash ? (each?.servedAt ?? []) : []));
    return { ...task, digest, ...(served.length > 0 && { servedAt: Math.min(...served) }) };
  });
  return {
    ...(other.time < one.time ? other : one),
    tasks: [...own, ...others.values()].sort((a, b) => a.time - b.time),
    kept: one.kept ?? other.kept,
  };
}
