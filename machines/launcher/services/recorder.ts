import type { TaskId } from "../../runtime/model/ids";
import { isLive } from "../../runtime/model/mesos-json";
import type { Launcher, Update } from "../daemon/controller";
import { type Decision, decisionText } from "../model/decision";
import { readRecord, recordFile, type TaskRecord } from "../model/record";
import { backOff, detailsOf, type Failed, pauseLine, refusalIn, withLines, withState } from "./backoff";
import { afterExit, type Exit } from "./restart-policy";

const PROGRESS = ["TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_KILLING"];

/** The record of one definition, and the lines about it in the journal. */
export class Recorder {
  public record: TaskRecord;
  private saved: TaskRecord;
  private last?: Update;

  constructor(
    private readonly launcher: Launcher,
    private readonly task: TaskId,
  ) {
    this.record = this.saved = readRecord(launcher.host, task.id);
  }

  public set(fields: Partial<TaskRecord>): void {
    this.record = { ...this.record, ...fields };
  }

  /** Writes the record if it has changed. */
  public save(): void {
    const { host } = this.launcher;
    if (this.record === this.saved) return;
    host.files.makeFolder(`${host.paths.run}/records`, 0o700);
    host.files.write(recordFile(host, this.task.id), JSON.stringify(this.record));
    this.saved = this.record;
  }

  public decide(decision: Decision): void {
    const text = decisionText(decision);
    if (text === decisionText(this.record.decision)) return;
    this.set({ decision });
    if (decision !== "start" && decision !== "go") this.launcher.host.log(`${this.task.id}: ${text}`);
  }

  public setQueued(isQueued: boolean): void {
    if (isQueued !== Boolean(this.record.isQueued)) this.set({ isQueued });
  }

  public say(...lines: string[]): void {
    this.record = withLines(this.record, ...lines);
    for (const line of lines) this.launcher.host.log(`${this.task.id}: ${line}`);
  }

  public enter(state: string, details: string[] = []): void {
    this.record = withState(this.record, this.launcher.host.clock.now(), state, details);
  }

  /** Records why the task is not launched. */
  public refuse(state: "NO_SECRET" | "BAD_VOLUME", problem: string): void {
    this.enter(state, [`message: ${problem}`]);
    this.say(`  message: ${problem}`);
    this.launcher.hinder(this.task, problem);
  }

  /** Records an update, and returns whether it is new. Each arrives up to three times, and those of `mesos-execute` may be late. */
  public note(update: Update): boolean {
    const { last } = this;
    if (last?.framework === update.framework) {
      const isOlder = isLive(update.state) && PROGRESS.indexOf(update.state) < PROGRESS.indexOf(last.state);
      if (!isLive(last.state) || isOlder || (last.state === update.state && last.healthy === update.healthy))
        return false;
    }
    this.last = update;
    const details = detailsOf(update);
    const health = update.healthy === undefined ? [] : [`healthy?: ${Number(update.healthy)}`];
    this.enter(update.state, details);
    this.say(
      `Received status update ${update.state} for task '${update.id}'`,
      ...[...details, ...health].map((line) => `  ${line}`),
    );
    if (update.state === "TASK_RUNNING" && !update.isFill) this.set({ refusal: undefined });
    if (!isLive(update.state) && update.state !== "TASK_FINISHED")
      this.set({ refusal: refusalIn(update), isGivenUp: update.state === "TASK_ERROR" });
    return true;
  }

  /** Ends a try, and delays the next one if this one has failed quickly. */
  public fail(failed: Failed | Exit): void {
    const { clock, periods } = this.launcher.host;
    const { line, ...wait } = backOff(this.record, failed, clock.now(), periods);
    const own = "limit" in failed ? afterExit(this.record, failed, clock.now()) : {};
    this.set({ ...wait, ...own, earlier: [] });
    if (own.refusal !== undefined) this.tell(own.refusal);
    if (line === undefined || this.record.isGivenUp) return;
    this.tell(own.pauseSec === undefined ? line : pauseLine(wait.failures, own.pauseSec));
  }

  private tell(line: string): void {
    this.say(line);
    this.launcher.hinder(this.task, line);
  }
}
