/** Keeps the log of requests. It is a part of `mesos-router-follow`, as a process of its own would cost memory. */
import { spawn } from "child_process";
import { LOG_DAYS, LOG_FOLDER, LOG_MIB } from "../../../lib/contracts/request-log";
import { SOURCES } from "../../runtime/feed/route-tables";
import type { Rows } from "../../runtime/feed/table";
import type { Follower } from "../follower";
import type { Router } from "../routes/router";
import { LogLines } from "./lines";
import { LogFiles } from "./system/log-files";

/** The pauses between two searches for old files, and before the receiver restarts, in seconds. */
const [TIDY_SEC, AGAIN_SEC] = [600, 2];

/** Starts the log, or deletes it if it is turned off. The result follows the replicas and their releases. */
export function keepRequestLog(router: Router): Follower & { stop(): void } {
  const { clock, options, paths } = router;
  const folder = router.root + LOG_FOLDER;
  const { requestLog, requestLogDays: days = LOG_DAYS, requestLogMiB: mebibytes = LOG_MIB } = options;
  const [lines, files] = [new LogLines(), new LogFiles(folder, { days, mebibytes }, clock)];
  let [lastProblem, stop] = ["", (): unknown => undefined];
  let sources: Rows<string> | undefined;

  const report = (problem: string): void => {
    if (problem !== lastProblem) router.log(`the log of requests loses lines: ${problem}`);
    lastProblem = problem;
  };
  // A full or broken disk must not stop the router.
  const guarded = (work: () => void): void => {
    try {
      work();
    } catch (error) {
      report((error as NodeJS.ErrnoException).code ?? (error as Error).message);
    }
  };
  const tidy = (): void => {
    guarded(() => files.tidy());
    clock.after(TIDY_SEC, tidy);
  };
  const receive = (): void => {
    const child = spawn(paths.logReceiver, [paths.logSocket], { stdio: ["ignore", "pipe", "pipe"] });
    let rest = "";
    stop = () => child.kill();
    child.stdout.on("data", (chunk: Buffer) => {
      const text = rest + chunk.toString("latin1");
      const end = text.lastIndexOf("\n") + 1;
      rest = text.slice(end);
      const complete = lines.of(text.slice(0, end));
      if (complete !== "") guarded(() => files.append(complete));
    });
    child.stderr.on("data", (chunk: Buffer) => report(chunk.toString().trim()));
    child.on("error", ({ message }) => report(message)).on("close", () => clock.after(AGAIN_SEC, receive));
  };

  if (requestLog === false) guarded(() => router.files.remove(folder));
  else [tidy, receive].forEach((start) => start());
  return {
    async apply(tables) {
      const rows = tables.get(SOURCES);
      if (rows !== undefined && rows !== sources) lines.learn((sources = rows));
    },
    stop: () => void stop(),
  };
}
