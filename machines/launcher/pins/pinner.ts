/**
 * Pins a tag once its image has worked: a replica is healthy, or a run of a job has succeeded. Until then, a corrected image in the
 * registry gets its chance. Every master does this from its own view, so a new leader has the pins too.
 */
import { labelOf, parseJson, type TaskInfo } from "../../runtime/model/definition";
import { isSteady, type Task } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { readPrevious } from "../commands/services/previous";
import type { Launcher, Controller } from "../daemon/controller";
import { jobFile, jobNames } from "../jobs/job-files";
import { parseRuns } from "../jobs/runs";
import { readDefinition, type Service } from "../model/declared";
import { recordDigest } from "../releases/record";
import { historyFile } from "./history";
import {
  isDigest,
  isFloating,
  pinFile,
  pinsFolder,
  pulledDigest,
  readPin,
  reportedDigest,
  type Start,
  tagOf,
  writePin,
} from "./pins";

/** The pause between two queries for a digest doubles up to this, in seconds. */
const LONGEST_PAUSE_SEC = 3600;

/** A tag of a service or a job that lacks a digest. */
interface Unpinned {
  readonly name: string;
  readonly tag: string;
  /** Those of its definitions. */
  readonly hashes: ReadonlySet<string | undefined>;
  readonly isFloating: boolean;
  /** The framework of the last query, the time for the next query, and the pause before it. */
  lastQuery?: { readonly framework: string; readonly nextAt: number; readonly pauseSec: number };
}

export function pinController(launcher: Launcher): Controller {
  const { host } = launcher;
  const { files, clock, periods } = host;
  const unpinned = new Set<Unpinned>();

  function reload(name?: string): void {
    const all = () => [...launcher.services.keys(), ...jobNames(host), ...files.list(pinsFolder(host))];
    for (const one of unpinned) if (name === undefined || one.name === name) unpinned.delete(one);
    for (const one of name === undefined ? new Set(all()) : [name])
      for (const lacking of updatePins(host, one, launcher.services.get(one))) unpinned.add(lacking);
  }

  function reconcile(): undefined {
    const tasks = Map.groupBy(unpinned.size === 0 ? [] : launcher.view.tasks, ({ service }) => service);
    for (const one of unpinned) {
      const start = launcher.services.has(one.name) ? goodTask(one, tasks.get(one.name)) : goodRun(one);
      if (start === undefined) continue;
      const lastQuery = one.lastQuery?.framework === start.framework ? one.lastQuery : undefined;
      if (lastQuery !== undefined && clock.elapsed() < lastQuery.nextAt) continue;
      const pauseSec = Math.min(2 * (lastQuery?.pauseSec ?? 1), LONGEST_PAUSE_SEC);
      one.lastQuery = { framework: start.framework, nextAt: clock.elapsed() + pauseSec, pauseSec };
      pin(one, start).catch((error: Error) =>
        host.log(`${start.id}: cannot pin its image: ${error.message}`),
      );
    }
  }

  function goodRun({ name, hashes }: Unpinned): Start | undefined {
    const runs = parseRuns(files.read(jobFile(host, name, "runs")));
    const run = runs.find(({ hash, state }) => hashes.has(hash) && state === "TASK_FINISHED");
    return run && { ...run, id: run.task.id };
  }

  function goodTask({ hashes }: Unpinned, tasks: readonly Task[] = []): Start | undefined {
    // No deploy counts a task as started sooner.
    const seconds = Math.min(periods.CHECKED_SEC, periods.STABLE_SEC);
    return tasks.find(
      (task) => hashes.has(task.hash) && !task.isFill && isSteady(task, clock.now(), seconds),
    );
  }

  async function pin(one: Unpinned, start: Start): Promise<void> {
    const { name, tag } = one;
    if (one.isFloating && readPin(host, name, tag) === undefined) writePin(host, name, tag, "");
    const digest = await reportedDigest(host, launcher.view, start);
    if (digest === undefined || !unpinned.delete(one)) return;
    writePin(host, name, tag, digest);
    await recordDigest(host, name, tag, digest);
  }

  return { reconcile, reload };
}

/** Makes the pins of a service or a job fit its definitions, and returns the tags that lack one. */
function updatePins(host: Host, name: string, service: Service | undefined): Unpinned[] {
  const { files } = host;
  const job = files.read(jobFile(host, name, "json"));
  const ids = new Set([...(service?.wanted ?? []), ...(service?.installed ?? [])].map(({ id }) => id));
  const definitions = [
    ...(job === undefined ? [] : [parseJson<TaskInfo>(job)]),
    ...[...ids].map((id) => readDefinition(host, id)),
    ...readPrevious(host, name),
  ];
  const byTag = [...Map.groupBy(definitions, (one) => tagOf(one) ?? "")].filter(([tag]) => tag !== "");
  const lacking = byTag.flatMap(([tag, own]) => updatePin(host, name, tag, own) ?? []);
  // A damaged definition comes back with a repair.
  if (definitions.includes(undefined)) return lacking;
  const folder = `${pinsFolder(host)}/${name}`;
  const stored = files.list(folder).map((file) => `${folder}/${file}`);
  const used = [historyFile(host, name), ...byTag.map(([tag]) => pinFile(host, name, tag))];
  for (const file of stored) if (!used.includes(file)) files.remove(file);
  if (stored.length > 0 && definitions.length === 0) files.remove(folder);
  return lacking;
}

/** @param definitions those with this tag, the wanted ones first */
function updatePin(
  host: Host,
  name: string,
  tag: string,
  definitions: readonly (TaskInfo | undefined)[],
): Unpinned | undefined {
  const plain = definitions.filter((one) => pulledDigest(one) === undefined);
  // So the digest outlasts damage to the definitions.
  if (plain.length === 0) writePin(host, name, tag, pulledDigest(definitions[0]) ?? "");
  const hashes = new Set(plain.map((one) => labelOf(one, "definition")));
  return isDigest(readPin(host, name, tag))
    ? undefined
    : { name, tag, hashes, isFloating: isFloating(plain[0]) };
}
