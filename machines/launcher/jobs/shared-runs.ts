/** Masters copy the last runs of each job from each other. One that is new, or was away, would otherwise repeat a run that no agent remembers. */
import { queryOthers, otherLaunchers, sharedLine } from "../completions/shared-file";
import type { Launcher } from "../daemon/controller";
import type { Job } from "./job-files";
import type { JobStore } from "./job-store";
import { hasSucceeded, isAssumed, lineOf, parseRuns, type Run } from "./runs";

/** The pause between two queries to the other masters under the same leader, in seconds. */
const PAUSE_SEC = 30;

/** The file needs no password, so it has only these parts of a message. */
const PUBLIC_TEXT = /^Command (?:exited with status \d+|terminated with signal \w+)|\(REASON_\w+\)$/g;

export interface SharedJob extends Pick<Job, "name" | "hash" | "declaredAt"> {
  /** Lines of its record. */
  readonly runs: string;
}

export class SharedRuns {
  /** The last completed query: when it was sent, by `Clock.elapsed`, and its `subject`. */
  private lastQuery?: { readonly at: number; readonly subject: string };
  private isQuerying = false;
  private additions = 0;
  private published?: { readonly jobs: readonly Job[]; readonly text: string };

  constructor(
    private readonly launcher: Launcher,
    private readonly store: JobStore,
  ) {}

  /** Whether this host has asked the others since the last election, and since it got its last job. Until then, it starts no run. */
  public get isCurrent(): boolean {
    return this.lastQuery?.subject === this.subject;
  }

  public noteNewJob(): void {
    this.additions++;
  }

  /** Queries the others if that is due. The result is undefined if not. */
  public query(): Promise<void> | undefined {
    const { host } = this.launcher;
    const [at, { subject }] = [host.clock.elapsed(), this];
    if (this.isQuerying || (this.isCurrent && at - (this.lastQuery?.at ?? 0) < PAUSE_SEC)) return undefined;
    this.isQuerying = true;
    return queryOthers<SharedJob>(host, "jobs").then((jobs) => {
      this.isQuerying = false;
      this.lastQuery = { at, subject };
      this.store.learn(jobs.flatMap(({ runs }) => parseRuns(runs)).filter((run) => this.counts(run)));
    });
  }

  /** The line for the other masters; empty if there are none, or no jobs. */
  public text(): string {
    const jobs = this.store.all();
    const last = this.published;
    if (last?.jobs.length === jobs.length && jobs.every((job, index) => job === last.jobs[index]))
      return last.text;
    const isShared = jobs.length > 0 && otherLaunchers(this.launcher.host).length > 0;
    this.published = { jobs, text: isShared ? sharedLine("jobs", jobs.map(sharedOf)) : "" };
    return this.published.text;
  }

  private get subject(): string {
    return `${this.launcher.view.leader?.id} ${this.additions}`;
  }

  /** Another master's assumption does not overrule what this one knows of the same try. */
  private counts(run: Run): boolean {
    const known = this.store.get(run.task.service)?.runs ?? [];
    return !isAssumed(run) || known.every(({ task }) => task.id !== run.task.id);
  }
}

/** The tries of the last run, and the last success. Those that have not ended are left out, because their agents report them. */
function sharedOf({ name, hash, declaredAt, runs }: Job): SharedJob {
  const ended = runs.filter((run) => run.ended !== 0);
  const success = ended.find(hasSucceeded);
  const lines = ended
    .filter((run) => run === success || run.task.generation === ended[0]?.task.generation)
    .map((run) => lineOf({ ...run, message: run.message.match(PUBLIC_TEXT)?.join(" ") ?? "" }));
  return { name, hash, declaredAt, runs: lines.join("") };
}
