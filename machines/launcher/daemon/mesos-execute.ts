import { dirname } from "node:path";
import { EXECUTE_ADDRESS } from "../../../lib/contracts/ports";
import { isLive } from "../../runtime/model/mesos-json";
import { parseSettings } from "../../runtime/model/settings";
import type { Host, RunningProcess } from "../../runtime/system/ports";
import { continuesUpdate, isNoise, parseUpdate, type Status, UPDATE } from "./execute-output";

/** The lines of an update come at once, and nothing marks their end. */
export const UPDATE_END_SEC = 0.01;

/** The last update has the reason of a failure, which must not be cut off on a busy machine. The process exits right after it. */
const LAST_UPDATE_END_SEC = 1;

export interface Submission {
  /** The definition for Mesos. */
  readonly json: string;
  /** Where `mesos-execute` reads it. It has secrets, so the caller removes it once the framework has subscribed. */
  readonly file: string;
  /** An endpoint, or the URL of ZooKeeper or of a file with that. */
  readonly master: string;
  /** Whether the task outlasts a restart of its agent. */
  readonly isCheckpointed: boolean;
  readonly hasFiles?: boolean;
}

export interface ExecuteListener {
  /** Gets each line that is no noise, and no part of an update. */
  line(text: string): void;
  update(status: Status): void;
  /** Called after the last update. */
  ended(code: number): void;
}

/** Starts `mesos-execute`. The caller must hold the lock on offers until the task is submitted. */
export function startExecute(host: Host, submission: Submission, to: ExecuteListener): RunningProcess {
  const { files, paths, processes, clock } = host;
  const { file, master, isCheckpointed, hasFiles } = submission;
  const secret = `${paths.secrets}/launcher-secret`;
  files.makeFolder(dirname(file), 0o700);
  files.write(file, submission.json);
  const args = [
    ...[`--master=${master}`, `--task=file://${file}`],
    ...(isCheckpointed ? ["--checkpoint"] : []),
    "--no-partition_aware",
    ...(files.exists(secret) ? ["--principal=launcher", `--secret=file://${secret}`] : []),
  ];
  // Nothing connects to it. By default, it would wait for a random time before it connects to the master.
  const environment = {
    // A deploy can turn TLS on or off while the launcher runs.
    ...parseSettings(files.read(`${paths.secrets}/tls.env`)),
    LIBPROCESS_IP: EXECUTE_ADDRESS,
    MESOS_CONNECTION_DELAY_MAX: "1ms",
    // It lives until the image is pulled. By default, glibc would keep the memory of all its copies of the files that long.
    ...(hasFiles && { MALLOC_MMAP_THRESHOLD_: "131072" }),
  };
  let update: string[] = [];
  const flush = (): void => {
    const lines = update;
    update = [];
    if (lines.length > 0) to.update(parseUpdate(lines));
  };
  const line = (text: string): void => {
    if (update.length > 0 && continuesUpdate(update, text)) return void update.push(text);
    flush();
    if (UPDATE.test(text)) {
      const lines = (update = [text]);
      const seconds = isLive(parseUpdate(lines).state) ? UPDATE_END_SEC : LAST_UPDATE_END_SEC;
      clock.after(seconds, () => update === lines && flush());
    } else if (!isNoise(text)) to.line(text);
  };
  return processes.start(
    "mesos-execute",
    args,
    { environment },
    { line, ended: (code) => (flush(), to.ended(code)) },
  );
}
