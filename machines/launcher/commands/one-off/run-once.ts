import type { RunEnding, RunEvent, RunOnce } from "../../../protocol/requests/run-once";
import { offersLock } from "../../../runtime/model/paths";
import type { Handler } from "../../api/handler";
import type { Context } from "../command";
import { taskOnCopy } from "./on-copy";
import { oneOffTask } from "./one-off-task";
import { SingleRun } from "./single-run";

/** How long the last user of a stopped service's volumes may take to end. After that, they become read-only. */
const VOLUMES_SEC = 20;

const SUSPENSION = { waitSec: 10, mostSec: 30, pollSec: 0.05 };

export const runOnce: Handler<"run-once"> = {
  async run(context, params, emit) {
    const began = context.clock.elapsed();
    do {
      const lock = await lockOffers(context, 1);
      if (lock === undefined) continue;
      const ending = await withOffers(context, params, emit, { began, lock });
      if (ending !== undefined) return ending;
    } while (await context.pause(0));
    return { kind: "cancelled" };
  },
};

/** Holds the lock until the task is submitted, so that no other takes its volumes meanwhile. Undefined if they are busy. */
async function withOffers(
  context: Context,
  params: RunOnce,
  emit: (event: RunEvent) => void,
  { began, lock }: { began: number; lock: Disposable },
): Promise<RunEnding | undefined> {
  const unlock = (): void => lock[Symbol.dispose]();
  try {
    const mayWait = context.clock.elapsed() - began < VOLUMES_SEC;
    const task = await taskOf(context, params, mayWait);
    if (task === "unfilled") return { kind: task };
    if (task !== "busy") {
      const isHeld = "service" in params ? params.service.isHeld : "onCopy" in params;
      return await new SingleRun(context, task.json, { emit, submitted: unlock }).follow(
        isHeld,
        params.limitSec,
      );
    }
  } finally {
    unlock();
  }
  await context.clock.sleep(1);
  return undefined;
}

async function taskOf(context: Context, params: RunOnce, mayWait: boolean): ReturnType<typeof oneOffTask> {
  if ("service" in params) return oneOffTask(context, params.service, mayWait);
  return "onCopy" in params
    ? taskOnCopy(context, params.onCopy)
    : { json: JSON.stringify(params.definition) };
}

export const suspendStarts: Handler<"suspend-starts"> = {
  async run(context, _, emit) {
    const { clock, pause } = context;
    using lock = await lockOffers(context, SUSPENSION.waitSec);
    if (lock === undefined) return;
    emit("suspended");
    const deadline = clock.elapsed() + SUSPENSION.mostSec;
    while (clock.elapsed() < deadline && (await pause(SUSPENSION.pollSec)));
  },
};

function lockOffers({ files, paths }: Context, waitSec: number): Promise<Disposable | undefined> {
  files.makeFolder(paths.run, 0o755);
  return files.lock(offersLock(paths), waitSec);
}
