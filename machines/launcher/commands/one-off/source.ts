import { generationAt } from "../../../protocol/generation";
import type { TaskInfo } from "../../../runtime/model/definition";
import { parseTaskId, type TaskId } from "../../../runtime/model/ids";
import type { Host } from "../../../runtime/system/ports";
import { readJobDefinition } from "../../jobs/job-files";
import { hasCompleted, readDefinition, readService, type Wanted } from "../../model/declared";
import { Failure } from "../command";
import { isJob, unstartedFile } from "../services/service-files";

/** The service or the job from which a one-off task is made. */
export interface Source {
  /** Its first replica, or a run. */
  readonly task: TaskId;
  readonly installed: TaskInfo;
  readonly wanted: readonly Wanted[];
  /** Whether the launcher starts none of its replicas. A service that crashes may start at any moment. */
  readonly isOff: boolean;
  /** The launcher fills volumes only before it starts a task. */
  readonly mayBeUnfilled: boolean;
}

/** @throws Failure if this master has no definition of it */
export function sourceOf(host: Host, name: string): Source {
  const { task, installed, ...rest } = isJob(host, name) ? ofJob(host, name) : ofService(host, name);
  if (task === undefined || installed === undefined)
    throw new Failure(`the leading master has no definition of ${name}; deploy again`);
  return { task, installed, ...rest };
}

type Found = Partial<Source> & Omit<Source, "task" | "installed">;

function ofService(host: Host, name: string): Found {
  const { wanted, installed, isStopped } = readService(host, name);
  const [task] = wanted;
  return {
    task,
    installed: task && readDefinition(host, task.id),
    wanted,
    isOff: isStopped || installed.every(hasCompleted),
    mayBeUnfilled: host.files.exists(unstartedFile(host, name)),
  };
}

function ofJob(host: Host, name: string): Found {
  return {
    task: parseTaskId(`${name}-1-${generationAt(host.clock.now())}`),
    installed: readJobDefinition(host, name),
    wanted: [],
    isOff: true,
    mayBeUnfilled: true,
  };
}
