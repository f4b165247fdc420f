import type { LiveTask } from "../../../lib/contracts/release-format";
import { isSteady } from "../../runtime/model/view";
import type { Launcher, Controller } from "../daemon/controller";
import { rounded } from "../events/changes";
import { hasCompleted } from "../model/declared";
import { historyMark, readLive } from "./history-file";
import { amend } from "./record";

const RETRY_SEC = 60;

/** Records when the new version of a service begins to serve: with the first replica that stays healthy for as long as a deploy waits. */
export function servingController(launcher: Launcher): Controller {
  const { host } = launcher;
  let mark: string | undefined;
  let awaited: readonly LiveTask[] = [];
  let isWriting = false;

  /** Undefined if it does not serve yet. A one-off task counts once it has completed. */
  function startOf({ name, hash }: LiveTask): number | undefined {
    const [now, { CHECKED_SEC, STABLE_SEC }] = [host.clock.now(), host.periods];
    if (launcher.services.get(name)?.installed.some((one) => one.hash === hash && hasCompleted(one)))
      return now;
    return launcher.view.tasks.find(
      (task) =>
        task.service === name &&
        task.hash === hash &&
        isSteady(task, now, task.checkPassed ? CHECKED_SEC : STABLE_SEC),
    )?.since;
  }

  return {
    reconcile(): undefined {
      if (isWriting) return;
      const before = mark;
      mark = historyMark(host);
      if (mark !== before) awaited = readLive(host)?.tasks.filter(({ servedAt }) => servedAt === null) ?? [];
      const starts = new Map(awaited.map((one) => [`${one.name} ${one.hash}`, startOf(one)]));
      if ([...starts.values()].every((start) => start === undefined)) return;
      isWriting = true;
      void amend(host, ({ name, hash, time, servedAt }) => {
        const start = servedAt === null ? starts.get(`${name} ${hash}`) : undefined;
        return start !== undefined && { servedAt: Math.max(time, rounded(start)) };
      })
        // If the history could not be written, the next try can wait.
        .then(() => (historyMark(host) === mark ? host.clock.sleep(RETRY_SEC) : undefined))
        .then(() => (isWriting = false));
    },
  };
}
