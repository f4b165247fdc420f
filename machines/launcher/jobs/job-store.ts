import type { Host } from "../../runtime/system/ports";
import { type Job, jobFile, readJob, statusFiles } from "./job-files";
import { withoutNeedlessTries } from "./plan";
import { describeRun, lineOf, type Run, withRun } from "./runs";

/** The jobs in the memory of the launcher's process. Each change goes there first, so that a full disk repeats no run. */
export class JobStore {
  private readonly jobs = new Map<string, Job>();

  constructor(private readonly host: Host) {}

  public get(name: string): Job | undefined {
    return this.jobs.get(name);
  }

  public all(): Job[] {
    return [...this.jobs.values()];
  }

  /** Reads what commands may have changed. */
  public read(name: string): Job | undefined {
    const known = this.jobs.get(name);
    const job = readJob(this.host, name, known?.runs);
    if (job === undefined) this.jobs.delete(name);
    else this.jobs.set(name, job);
    return job;
  }

  /** Puts runs into the records of the jobs that this master has. */
  public learn(runs: readonly Run[]): void {
    const before = new Map<string, Job>();
    for (const run of runs) {
      const job = this.jobs.get(run.task.service);
      const merged = job && withRun(job.runs, run);
      if (job === undefined || merged === undefined || merged === job.runs) continue;
      const record = withoutNeedlessTries({ ...job, runs: merged }, this.host.periods);
      if (record.length === job.runs.length && record.every((one, index) => one === job.runs[index]))
        continue;
      if (!before.has(job.name)) before.set(job.name, job);
      this.jobs.set(job.name, { ...job, runs: record });
    }
    for (const job of before.values()) this.save(job);
  }

  /** Records why a run could not be started, or clears that reason. */
  public setRefusal(name: string, why: string | undefined): void {
    const { files, clock } = this.host;
    const job = this.read(name);
    if (job === undefined) return;
    const refusal = why === undefined ? undefined : { at: Math.floor(clock.now()), why };
    this.jobs.set(name, { ...job, refusal });
    const status = statusFiles(this.host);
    if (refusal === undefined) return files.remove(status.refusal(name));
    files.makeFolder(status.folder, 0o755);
    files.makeFolder(status.folderOf(name), 0o700);
    files.write(status.refusal(name), `${refusal.at} ${refusal.why}\n`);
  }

  private save({ name, runs: [lastBefore] }: Job): void {
    const { files } = this.host;
    const runs = this.jobs.get(name)?.runs ?? [];
    if (runs[0] !== undefined && runs[0] !== lastBefore) this.host.log(describeRun(runs[0]));
    // `remove-job` may be running.
    if (files.exists(jobFile(this.host, name, "job")))
      files.write(jobFile(this.host, name, "runs"), runs.map(lineOf).join(""));
  }
}
