/** Keeps the log of requests. It is a part of `mesos-router-follow`, as a process of its own would cost memory. */
import { LOG_DAYS, LOG_FOLDER, LOG_MIB } from "../../protocol/request-log";
import { CANARIES, SOURCES } from "../../runtime/feed/route-tables";
import type { Rows } from "../../runtime/feed/table";
import type { Follower } from "../follower";
import type { Router } from "../routes/router";
import type { CanaryCounts } from "./canary-counts";
import { gapRecorder } from "./gaps";
import { LogLines } from "./lines";
import { LogFiles } from "./system/log-files";
import { readPipe } from "./system/pipe";

/** The pause between two searches for old files, and two attempts to open the pipe, in seconds. */
const TIDY_SEC = 600;

/** Starts the log, or deletes it if it is turned off. The result follows the replicas and their releases. */
export function startRequestLog(router: Router, canaries?: CanaryCounts): Follower & { stop(): void } {
  const { clock, options, paths } = router;
  const folder = router.root + LOG_FOLDER;
  const { requestLog, requestLogDays: days = LOG_DAYS, requestLogMiB: mebibytes = LOG_MIB } = options;
  const [lines, files] = [new LogLines(), new LogFiles(folder, { days, mebibytes }, clock)];
  const recordGap = gapRecorder(router.files, clock, folder, days);
  let lastProblem = "";
  let stop: (() => void) | undefined;
  let sources: Rows<string> | undefined;

  const report = (problem: string): void => {
    if (problem !== lastProblem) router.log(`the log of requests loses lines: ${problem}`);
    lastProblem = problem;
  };
  // A full or broken disk must not stop the router.
  const guarded = (work: () => void): boolean => {
    try {
      work();
      return true;
    } catch (error) {
      report((error as NodeJS.ErrnoException).code ?? (error as Error).message);
      return false;
    }
  };
  const take = (sent: string): void => {
    canaries?.add(sent);
    const complete = lines.of(sent);
    if (complete !== "" && !guarded(() => files.append(complete))) guarded(recordGap);
  };
  const maintain = (): void => {
    guarded(() => files.tidy());
    guarded(() => (stop ??= readPipe(paths.logPipe, take, report)));
    clock.after(TIDY_SEC, maintain);
  };

  if (requestLog === false) guarded(() => router.files.remove(folder));
  else maintain();
  return {
    async apply(tables) {
      canaries?.learn(tables.get(CANARIES), clock.now());
      const rows = tables.get(SOURCES);
      if (rows !== undefined && rows !== sources) lines.learn((sources = rows));
    },
    stop: () => stop?.(),
  };
}
