import { FAILED_DEPENDENCY, LEFT_DOWN, NOT_RUNNING, QUEUED } from "../../../lib/contracts/script-lines";
import { REPLICA_STATES } from "../../cluster-client/wait-lines";
import type { Task } from "../../stacks/cluster-summary";
import type { Role } from "./roles";

/** The meaning of a line that a script has printed. With none of these, it is routine. */
export interface Reading {
  /** The current step. */
  readonly step?: string;
  /** A message that the user must see. */
  readonly message?: string;
  readonly hasFailed?: boolean;
  /** The step once all is done, if it is not the planned one. */
  readonly result?: string;
}

/** Reports of success, which the steps show too. */
const ROUTINE =
  /^(?:ok {2,}\S|(?:install-launcher|set-up-router): install(?:ed in|ing the package) |uninstall-launcher: removed |(?:stop-task|stop-service|remove-job|release-service): \S+ is (?:stopped|removed)$|drain-agent: moving the tasks |[\w-]+: ending framework |await-routes: the routers serve |volumes: restarting the Mesos agent |\S+: (?:\d+ of \d+ layers were new|a master has it, |Amazon ECR has it, |pushed to Amazon ECR))/;

/** Our scripts reload systemd when that is needed. Newer versions of systemctl also print this after each `enable --no-reload`. */
const RELOAD_ADVICE = /^Warning: The unit file, .* changed on disk\./;

/** Another master may have ended it first. These scripts try again, and fail if the task stays. */
const RETRIED = /^(?:stop-service|remove-job|release-service): could not end framework /;

/** A later step may free the room, so `JobRoom` asks again at the end. The same line of `wait-run` explains a wait, and is shown. */
export const NO_ROOM = /\b(?:install-job|wait-service): warning: the job \S+ has no room to run: /;

/** Lines that only tell the step. `$1` is the pattern's group. */
const STEPS: readonly (readonly [RegExp, string])[] = [
  [/^waiting for \S+ at \S+(?: port \d+)?: (.*)$/, "waiting for SSH: $1"],
  [/^(waiting until \S+ has started)$/, "$1"],
  [/^\S+: (uploading layer \d+, .*)$/, "$1"],
  [/^.+: (uploading, \S+ \w+ of \S+ \w+)$/, "$1"],
  [/^leave-routes: the routers stop using .*$/, "waiting until it gets no more requests"],
  [/^wait-run: \S+ is TASK_STAGING$/, "pulling the image"],
  [/^wait-run: \S+ is TASK_(?:STARTING|RUNNING|FINISHED\b.*)$/, "running the job"],
];

/** The first and the last line of the launcher's report on a replica that does not start. */
export const REPORT = { first: /^last attempts to run /, last: /^to see more, on the master / };

/** Follows the output of the scripts of one resource. A line that it does not know is a message, so that no warning is lost. */
export class ScriptReader {
  /** Steps of the replicas that do not run yet. */
  private readonly steps = new Map<string, string | undefined>();
  private readonly running = new Set<string>();
  /** Set during output that is shown only after a failure: that of a build, and the launcher's report. */
  private quietUntil?: RegExp;

  /** @param task its summary, if it is a service */
  constructor(
    private readonly role: Role | undefined,
    private readonly task?: Pick<Task, "copies" | "routes" | "publishedPorts">,
  ) {}

  public read(line: string): Reading {
    if (line.startsWith(FAILED_DEPENDENCY)) return {};
    if (this.quietUntil !== undefined) {
      if (!this.quietUntil.test(line)) return {};
      this.quietUntil = undefined;
      if (REPORT.last.test(line)) return {};
    }
    const step = STEPS.find(([pattern]) => pattern.test(line));
    if (step !== undefined) return { step: line.replace(...step) };
    if ([ROUTINE, RETRIED, RELOAD_ADVICE, NO_ROOM].some((pattern) => pattern.test(line))) return {};
    const kept = /^release-service: (\S+ keeps running; .*)$/.exec(line)?.[1];
    if (kept !== undefined) return { message: kept, result: "moved to another stack" };
    if (this.role?.kind === "service") return this.ofService(line, this.role.name);
    if (this.role?.kind === "job") return ofJob(line, this.role.name);
    const [, image, builder] = /^(\S+): building with (\S+)$/.exec(line) ?? [];
    if (image === undefined) return { message: line };
    this.quietUntil = new RegExp(`^${image.replace(/\W/g, "\\$&")}: `);
    return { step: `building with ${builder}` };
  }

  private ofService(line: string, name: string): Reading {
    if (REPORT.first.test(line)) {
      this.quietUntil = REPORT.last;
      return {};
    }
    const message = line.replace(/^(?:wait-service|await-routes): /, "");
    if (line.startsWith(`wait-service: ${name}: `)) return { message, step: "failed", hasFailed: true };
    if (line.startsWith(`${name}: the update has failed`))
      return { message, step: "failed; going back to the previous version" };
    if (line.startsWith(`${name}: the previous version runs`))
      return { message, step: "failed; the previous version runs again" };
    if (line.startsWith(`${name}: the previous version does not`))
      return { message, step: "failed; the previous version does not run either" };
    const [, replica = "", state = ""] = /^wait-service: (\S+) (.*)$/.exec(line) ?? [];
    if (state === LEFT_DOWN) return { message, result: "installed" };
    if (state.startsWith("has been TASK_RUNNING"))
      return (this.task?.routes ?? this.task?.publishedPorts) ? { step: "waiting for the routers" } : {};
    if (state.startsWith("has completed: "))
      return { message, step: this.afterChange(replica, state, undefined), result: "completed" };
    const known = REPLICA_STATES.find(([pattern]) => pattern.test(state));
    return known === undefined ? { message } : { step: this.afterChange(replica, state, known[1]) };
  }

  /** The step of the service: that of the first replica that does not run. */
  private afterChange(replica: string, state: string, step: string | undefined): string {
    const hasEnded =
      state === NOT_RUNNING && (this.running.has(replica) || this.steps.get(replica) !== undefined);
    this.running.delete(replica);
    if (step !== undefined) this.steps.set(replica, hasEnded ? "has ended" : step);
    else this.steps.delete(replica);
    if (step === undefined && state !== QUEUED) this.running.add(replica);
    const [size, replicas] = [this.running.size, this.task?.copies ?? 1];
    if (size >= replicas) return "checking that it stays up";
    const [first = this.role?.create ?? "starting"] = this.steps.values();
    return size === 0 ? first : `${first} (${size} of ${replicas} replicas run)`;
  }
}

function ofJob(line: string, name: string): Reading {
  // the command logs shows the job's own output
  if (/^\S+ std(?:out|err) \|/.test(line)) return {};
  const message = line.replace(/^(?:wait-run|install-job): /, "");
  return message === `${name} has failed` ? { step: "failed", hasFailed: true } : { message };
}
