import type { Run } from "../../../protocol/hand-over-format";
import { parseTaskId } from "../../../runtime/model/ids";
import type { GetTasks } from "../../../runtime/model/mesos-json";
import { type Handler, Refusal, requireCount } from "../../api/handler";
import { type Attempt, attemptsIn } from "../../model/attempts";
import { readService, type Service } from "../../model/declared";
import { type Context, requireName } from "../command";
import { TaskOutput } from "./output";
import { keyOf } from "./sandbox";

/** Number of times that an agent is asked for the rest of a run that has ended. */
const MOST_TRIES = 3;

/** Number of runs whose agents are asked at once. */
const AT_ONCE = 16;

export const serviceLog: Handler<"service-log"> = {
  async run(context, { services: names, lines, follow }, emit) {
    requireCount(lines);
    const services = names.map((name) => readService(context, requireName(name)));
    const known = await context.mesos.tasks();
    if (known === undefined)
      throw new Refusal(
        "no-leader",
        `no leading master answers, so it is unknown where ${names.join(", ")} runs`,
      );
    const attempts = attemptsOf(services, known);
    const byService = Map.groupBy(attempts, ({ task }) => parseTaskId(task)?.service ?? "");
    const runs = services.flatMap((service) => lastRuns(byService.get(service.name) ?? [], service));
    const output = new TaskOutput(context, emit);
    const unserved = new Map<string, number>();
    while (runs.length > 0) {
      const prepared = runs
        .splice(0, AT_ONCE)
        .map(async ({ run, remark }) => ({ run, print: await output.prepare(run, lines, remark) }));
      for (const { run, print } of await Promise.all(prepared)) {
        if (await print()) continue;
        context.log(`the agent of ${run.task} does not answer, or has no output of it`);
        if (run.state === "TASK_RUNNING" || run.isCurrent !== true) unserved.set(keyOf(run), lines);
      }
    }
    if (follow) await followRuns(context, services, output, attempts, unserved);
    output.flush();
  },
};

/**
 * Prints new output until it is cancelled, also that of runs that have ended since the last look.
 *
 * @param first the runs that were known at the beginning
 * @param unserved the number of last lines that are still to be printed, for those whose agents did not answer then
 */
async function followRuns(
  context: Context,
  services: readonly Service[],
  output: TaskOutput,
  first: readonly Attempt[],
  unserved: Map<string, number>,
): Promise<void> {
  const seen = new Set(first.map(keyOf));
  // A new leader may learn of runs that had ended long before.
  const since = first.at(-1)?.changedAt ?? 0;
  const unread: Attempt[] = [];
  const lastTries = new Map<string, number>();
  let running = first.filter(({ isCurrent }) => isCurrent);
  while (await context.pause(1)) {
    const known = await context.mesos.tasks();
    // While the leader changes, the runs that were known last are followed.
    const attempts = known === undefined ? running : attemptsOf(services, known);
    const due = attempts.filter((run) => run.isCurrent || (!seen.has(keyOf(run)) && run.changedAt > since));
    const keys = new Set(due.map(keyOf));
    const ended = [...unread.splice(0), ...running].filter((one) => !keys.has(keyOf(one)));
    for (const run of [...ended, ...due]) {
      const key = keyOf(run);
      seen.add(key);
      const isServed = await output.print(run, unserved.get(key));
      if (isServed) unserved.delete(key);
      if (run.isCurrent && keys.has(key)) continue;
      const tries = (lastTries.get(key) ?? 0) + 1;
      lastTries.set(key, tries);
      if (isServed || tries >= MOST_TRIES) output.flush(run);
      else unread.push(run);
    }
    running = due.filter(({ isCurrent }) => isCurrent);
  }
}

/** The runs of the replicas of these services, the oldest first. */
function attemptsOf(services: readonly Service[], known: GetTasks): Attempt[] {
  const names = new Set(services.map(({ name }) => name));
  return attemptsIn(known).filter(({ task }) => {
    const id = parseTaskId(task);
    return id !== undefined && !id.isFill && names.has(id.service);
  });
}

/** Of a run that has completed, only the ids may be known. */
type KnownRun = Run & Partial<Attempt>;

/** For each replica, the runs that have not ended or else the last one, and the last run of a failed update. */
function lastRuns(
  attempts: readonly Attempt[],
  { installed }: Service,
): { run: KnownRun; remark?: string }[] {
  // The leader soon forgets the run of a replica that has completed.
  const completed = installed.flatMap(({ completion }) => (completion?.holds ? completion : []));
  const own: KnownRun[] = [...completed, ...attempts];
  return [...Map.groupBy(own, ({ task }) => String(parseTaskId(task)?.number))]
    .sort(([a], [b]) => Number(a) - Number(b))
    .flatMap(([, runs]) => {
      const current = runs.filter(({ isCurrent }) => isCurrent);
      if (current.length === 0) return runs.slice(-1).map((run) => ({ run }));
      const failed = runs.filter((run) => current.every((one) => isUndoneFor(one, run))).slice(-1);
      return [
        ...failed.map((run) => ({ run, remark: " (failed update)" })),
        ...current.map((run) => ({ run })),
      ];
    });
}

/** Whether a run belongs to an update that has not replaced the one that runs. `roll-back` takes the generation after the update's. */
function isUndoneFor(current: KnownRun, run: KnownRun): boolean {
  const generationOf = ({ task }: Run): number => parseTaskId(task)?.generation ?? 0;
  return (
    run.isCurrent === false && run.hash !== current.hash && generationOf(run) >= generationOf(current) - 1
  );
}
