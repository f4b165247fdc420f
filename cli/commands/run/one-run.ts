import type { LastStatus, RunEvent, RunOnce } from "../../../machines/protocol/requests/run-once";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import type { LauncherError } from "../../../client/cluster/launcher/session";
import { runOnce, statusText } from "../../../client/cluster/run-once";
import { SSH_COULD_NOT_CONNECT } from "../../../client/cluster/ssh/ssh-args";
import { progress, warn } from "../../../client/terminal/print";

/** Exit code of a shell whose command got Ctrl-C. */
export const INTERRUPTED = 130;

/** Exit code if the command did not run, or its end is unknown. */
const NOT_RUN = 2;

/** Exit codes, by the reasons for which Mesos has ended a task. */
const LIMITS: Readonly<Record<string, readonly [code: number, message: string]>> = {
  REASON_MAX_COMPLETION_TIME_REACHED: [124, "the command was ended at its time limit"],
  REASON_CONTAINER_LIMITATION_MEMORY: [137, "the command ran out of memory; give it more with --memory"],
};

/** Exit codes, by the names that Mesos has for signals. */
const SIGNALS = { Aborted: 134, Killed: 137, "Segmentation fault": 139, Terminated: 143 };

export type Held = Extract<RunEvent, { kind: "held" }>;

/** A container on the cluster, whose output is printed. Ctrl-C ends it. */
export class OneRun {
  /** Where an agent holds it; undefined if it ends before that. */
  public readonly held: Promise<Held | undefined>;
  /** Its exit code. The reason of a failure has been printed. */
  public readonly ended: Promise<number>;
  public isInterrupted = false;
  /** Whether nothing has run, because its volumes must be filled first. */
  public isUnfilled = false;
  private readonly stop = new AbortController();

  /** @param isQuiet whether to leave out its standard output */
  constructor(cluster: DeployedCluster, master: string, task: RunOnce, isQuiet = false) {
    let onHeld: (held?: Held) => void;
    this.held = new Promise((done) => (onHeld = done));
    const onEvent = (event: RunEvent): void => {
      if (event.kind === "held") onHeld(event);
      else if (!isQuiet || event.kind === "stderr") process[event.kind].write(event.text);
    };
    const interrupt = (): void => {
      // a second Ctrl-C does not wait for the master
      if (this.isInterrupted) process.exit(INTERRUPTED);
      this.isInterrupted = true;
      this.stop.abort();
    };
    process.on("SIGINT", interrupt).on("SIGTERM", interrupt);
    const isHeld = "service" in task && task.service.isHeld;
    this.ended = runOnce(cluster, master, task, { onEvent, signal: this.stop.signal })
      .then(
        (ending) => {
          this.isUnfilled = ending.kind === "unfilled";
          return ending.kind === "ended" ? exitCodeOf(ending, isHeld) : NOT_RUN;
        },
        ({ message, isMissed }: LauncherError) => (warn(message), isMissed ? SSH_COULD_NOT_CONNECT : NOT_RUN),
      )
      .then((code) => (this.isInterrupted ? INTERRUPTED : code))
      .finally(() => onHeld());
  }

  /** Ends the container, and waits for the master. */
  public async end(): Promise<void> {
    this.stop.abort();
    await this.ended;
  }
}

/** The exit code of the command, which Mesos reports only in words. The command in a held container reports its own. */
export function exitCodeOf(status: LastStatus, isHeld: boolean): number {
  const { state, reason = "", message = "" } = status;
  if (state === "TASK_FINISHED") return 0;
  const limit = LIMITS[reason];
  if (limit !== undefined) return (warn(limit[1]), limit[0]);
  const code = /^Command exited with status (\d+)$/.exec(message)?.[1];
  const signal = Object.entries(SIGNALS).find(([name]) => message.includes(`with signal ${name}`));
  if (!isHeld && code !== undefined) return Number(code);
  if (!isHeld && signal !== undefined) return (warn(message), signal[1]);
  progress(statusText(status));
  return NOT_RUN;
}
