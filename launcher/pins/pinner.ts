/**
 * Pins the image of a definition once it has worked: a replica is healthy, or a run of a job has succeeded. Until then, a corrected image
 * in the registry gets its chance. Every master does this from its own view, so a new leader has the pins too.
 */
import { readPrevious } from "../commands/services/previous";
import type { Launcher, Part } from "../daemon/part";
import { jobFile, jobNames } from "../jobs/job-files";
import { parseRuns } from "../jobs/runs";
import { readDefinition } from "../model/declared";
import { labelOf, parseJson, type TaskInfo } from "../model/definition";
import { isSteady, type Task } from "../model/view";
import { isDigest, isFloating, keepPins, pinsFolder, readPin, writePin } from "./pins";

/** The file in a task's sandbox to which our `mesos-containerizer` writes the digest of its image. */
const DIGEST_FILE = "image-digest";

/** The pause between two questions for a digest doubles up to this, in seconds. */
const LONGEST_PAUSE_SEC = 3600;

type Start = Pick<Task, "id" | "hash" | "framework" | "agent">;

/** A definition that lacks a digest. */
interface Unpinned {
  readonly name: string;
  readonly hash: string;
  readonly isJob: boolean;
  /** The framework of the start that was asked about last, the time for the next question, and the pause before it. */
  asked?: { readonly framework: string; readonly nextAt: number; readonly pauseSec: number };
}

export function pinsPart(launcher: Launcher): Part {
  const { host } = launcher;
  const { files, clock, periods } = host;
  const unpinned = new Set<Unpinned>();

  function reload(name?: string): void {
    const all = () => [...launcher.services.keys(), ...jobNames(host), ...files.list(pinsFolder(host))];
    for (const one of name === undefined ? new Set(all()) : [name]) read(one);
  }

  function read(name: string): void {
    const job = parseJson<TaskInfo>(files.read(jobFile(host, name, "json")));
    const service = launcher.services.get(name);
    const installed = service?.installed.map(({ id }) => readDefinition(host, id)) ?? [];
    const hashes = [job, ...installed, ...readPrevious(host, name)]
      .filter(isFloating)
      .flatMap((definition) => labelOf(definition, "definition") ?? []);
    // A wanted definition may be damaged, and come back with a repair.
    keepPins(host, name, [...hashes, ...(service?.wanted.map(({ hash }) => hash) ?? [])]);
    for (const one of unpinned) if (one.name === name) unpinned.delete(one);
    for (const hash of new Set(hashes))
      if (!isDigest(readPin(host, name, hash))) unpinned.add({ name, hash, isJob: job !== undefined });
  }

  function step(): undefined {
    for (const one of unpinned) {
      const start = goodStart(one);
      if (start === undefined) continue;
      const asked = one.asked?.framework === start.framework ? one.asked : undefined;
      if (asked !== undefined && clock.elapsed() < asked.nextAt) continue;
      const pauseSec = Math.min(2 * (asked?.pauseSec ?? 1), LONGEST_PAUSE_SEC);
      one.asked = { framework: start.framework, nextAt: clock.elapsed() + pauseSec, pauseSec };
      pin(one, start).catch((error: Error) =>
        host.log(`${start.id}: cannot pin its image: ${error.message}`),
      );
    }
    return undefined;
  }

  function goodStart({ name, hash, isJob }: Unpinned): Start | undefined {
    if (isJob) {
      const runs = parseRuns(files.read(jobFile(host, name, "runs")));
      const run = runs.find((one) => one.hash === hash && one.state === "TASK_FINISHED");
      return run && { ...run, id: run.task.id };
    }
    // No deploy counts a task as started sooner.
    const seconds = Math.min(periods.CHECKED_SEC, periods.STABLE_SEC);
    return launcher.view.tasks.find(
      (task) => task.hash === hash && !task.isFill && isSteady(task, clock.now(), seconds),
    );
  }

  async function pin(one: Unpinned, { id, framework, agent }: Start): Promise<void> {
    if (readPin(host, one.name, one.hash) === undefined) writePin(host, one.name, one.hash, "");
    const endpoint = launcher.view.agents.find((known) => known.id === agent)?.endpoint;
    if (endpoint === undefined) return;
    const file = `/frameworks/${framework}/executors/${id}/runs/latest/${DIGEST_FILE}`;
    const answer = await host.mesos.read(endpoint, `/files/read?path=${file}&offset=0&length=100`);
    // The task can change the file, and so choose another image of the same repository, but no more.
    const digest = parseJson<{ data?: string }>(answer)?.data?.trim() ?? "";
    if (isDigest(digest) && unpinned.delete(one)) writePin(host, one.name, one.hash, digest);
  }

  return { step, reload };
}
