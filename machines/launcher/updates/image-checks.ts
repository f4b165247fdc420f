/**
 * Lets the `HEALTHCHECK` of an image decide whether an update has succeeded.
 *
 * Mesos needs a check before it pulls the image, so the agent runs this one itself: see `watch-health`. Outside an update, the result
 * counts for nothing, because many images have a check that never passes with another command or port.
 */
import { IMAGE_HEALTH_FILE, type TaskInfo } from "../../runtime/model/definition";
import { nextLookSec } from "../../runtime/model/periods";
import type { Task, View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import type { Context } from "../commands/command";
import { readNote } from "../commands/reports/sandbox";
import { oneLine } from "../jobs/runs";
import { attemptsIn } from "../model/attempts";
import { readDefinition, type Service } from "../model/declared";
import type { Start } from "../pins/pins";
import { currentUpdate, writesToVolume } from "./service";

/** The longest pause between two queries to an agent, in seconds. */
const POLL_SEC = 2;

interface Result {
  /** Whether the last check has passed, or the image has none. */
  readonly isGood: boolean;
  readonly output: string;
}

/** The result is no good if the agent does not answer, or has not written one. */
async function resultOf(host: Host, view: View, start: Start): Promise<Result> {
  const text = await readNote(host, view, { ...start, task: start.id }, IMAGE_HEALTH_FILE);
  const [state, ...lines] = text?.split("\n") ?? [];
  return { isGood: state === "none" || state === "passed", output: oneLine(lines.join(" ")) };
}

function isWatched(definition: TaskInfo | undefined): boolean {
  return definition?.container_spec?.healthCheck === "watch";
}

/**
 * Whether the version that a deploy replaces is known not to fail its image's check. Call it before the new definitions are written.
 *
 * @param next the hash of the first new one
 */
export async function passesImageCheck(
  host: Context,
  service: Service,
  next: string | undefined,
): Promise<boolean> {
  // An earlier update is not complete, and this one replaces the same version.
  const begun = service.hasPrevious ? currentUpdate(host, service) : undefined;
  if (begun !== undefined) return begun.needsImageCheck === true;
  const [old] = service.wanted;
  if (old === undefined || old.hash === next || !isWatched(readDefinition(host, old.id))) return false;
  const view = await host.launcher.view(host.periods.VIEW_SEC, service.name);
  // It may be stopped, or the leader may have got this deploy first.
  const task =
    view.tasks.find(({ hash, isFill, startedAt }) => hash === old.hash && !isFill && startedAt > 0) ??
    attemptsIn(await host.mesos.tasks())
      .filter(({ hash }) => hash === old.hash)
      .map((attempt) => ({ ...attempt, id: attempt.task }))
      .pop();
  return task !== undefined && (await resultOf(host, view, task)).isGood;
}

/** The new version of a service, while its image's check decides. */
interface Trial {
  readonly hashes: ReadonlySet<string>;
  readonly mayHaveWritten: boolean;
}

/** Shows the new tasks of an update as unhealthy until they have passed their image's check. All rules then follow from that. */
export class ImageChecks {
  private readonly trials = new Map<string, Trial>();
  /** The last result of each task on trial, by its framework. */
  private readonly results = new Map<string, Result>();

  /** @param passed called when `addTo` would show another healthy task */
  constructor(
    private readonly host: Host,
    private readonly passed: () => void,
  ) {}

  /** Call it whenever the files of a service have been read. */
  public reload(name: string, service: Service | undefined): void {
    this.trials.delete(name);
    if (!service?.hasPrevious || !currentUpdate(this.host, service)?.needsImageCheck) return;
    const definition = readDefinition(this.host, service.wanted[0]?.id ?? "");
    const hashes = new Set(service.wanted.map(({ hash }) => hash));
    if (isWatched(definition)) this.trials.set(name, { hashes, mayHaveWritten: writesToVolume(definition) });
  }

  /** Call it with each new view. */
  public addTo(view: View): View {
    if (view.leader === undefined || this.trials.size + this.results.size === 0) return view;
    const gone = new Set(this.results.keys());
    const tasks = view.tasks.map((task) => {
      const trial = this.trials.get(task.service);
      if (!trial?.hashes.has(task.hash) || task.state !== "TASK_RUNNING" || task.isFill) return task;
      if (!gone.delete(task.framework)) void this.follow(view, task);
      const { isGood = false, output = "" } = this.results.get(task.framework) ?? {};
      return isGood ? task : failing(task, { output, mayHaveWritten: trial.mayHaveWritten });
    });
    for (const framework of gone) this.results.delete(framework);
    return { ...view, tasks };
  }

  private async follow(view: View, task: Task): Promise<void> {
    const { host, results } = this;
    const began = host.clock.elapsed();
    let last: Result = { isGood: false, output: "" };
    results.set(task.framework, last);
    for (;;) {
      const result = await resultOf(host, view, task);
      if (results.get(task.framework) !== last) return;
      results.set(task.framework, (last = result));
      if (result.isGood) return this.passed();
      await host.clock.sleep(nextLookSec(host.clock.elapsed() - began, POLL_SEC));
    }
  }
}

/** It still gets requests if no other replica is healthy. */
function failing(task: Task, imageCheck: Task["imageCheck"]): Task {
  const { route } = task;
  return { ...task, isHealthy: false, imageCheck, route: route?.rank === 2 ? { ...route, rank: 1 } : route };
}
