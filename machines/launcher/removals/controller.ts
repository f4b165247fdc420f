import { serviceLock } from "../../runtime/model/paths";
import { clearService } from "../commands/change-of-kind";
import type { Context } from "../commands/command";
import { endFrameworks } from "../commands/ending";
import { dropJob, removeOwnJobFiles } from "../commands/jobs/remove-job";
import { readClaims } from "../commands/owners";
import { queryOthers, otherLaunchers, sharedLine } from "../completions/shared-file";
import type { Launcher, Controller } from "../daemon/controller";
import { Poll } from "../daemon/poll";
import { jobNames, readJob } from "../jobs/job-files";
import { readService } from "../model/declared";
import { readRemoved, type Removed, versionOf } from "../model/removals";
import { pruneArchives } from "../model/task-files";
import { isMissed, runsRemoved } from "./rules";

/** The pause between two queries to the other masters under the same leader, in seconds. */
const PAUSE_SEC = 30;

/** Tells the other masters what this one has removed, and catches up with the removals that it has missed. */
export class RemovalController implements Controller {
  private text?: string;
  private readonly poll: Poll;

  constructor(
    private readonly launcher: Launcher,
    private readonly context: Context,
  ) {
    this.poll = new Poll(launcher);
  }

  /** Whether this host has asked the others since the last election. Until then, it may have a service that was removed. */
  public get isCurrent(): boolean {
    return this.poll.isCurrent;
  }

  public reload(name?: string): void {
    if (name === undefined || !this.launcher.services.has(name) || this.text?.includes(`["${name}",`))
      this.text = undefined;
  }

  public reconcile(): undefined {
    this.poll.repeat(PAUSE_SEC, () => (otherLaunchers(this.context).length > 0 ? this.follow() : undefined));
  }

  /** The line for the other masters; empty without removals. */
  public sharedText(): string {
    if (this.text !== undefined) return this.text;
    const all = otherLaunchers(this.context).length === 0 ? [] : [...readRemoved(this.context)];
    // A master that has also missed the return of a service has only missed an update. A repair brings a job back with its hash.
    const entries = all.filter(([name, { version }]) =>
      typeof version === "string"
        ? readJob(this.context, name)?.hash !== version
        : !this.launcher.services.has(name),
    );
    return (this.text = sharedLine("removals", entries));
  }

  private async follow(): Promise<void> {
    const { context, launcher } = this;
    const entries = await queryOthers<[string, Removed]>(context, "removals");
    const jobs = new Set(jobNames(context));
    for (const [name, removed] of entries)
      if (launcher.services.has(name) || jobs.has(name))
        await this.catchUp(name, removed).catch((error: Error) => this.fail(name, error));
    if (!this.isCurrent) launcher.wake();
  }

  /**
   * The amendment and the claims stay: a deploy that declares the name again may just have uploaded them, and its task would start
   * unprotected. While a command changes the service, nothing happens.
   */
  private async catchUp(name: string, removed: Removed): Promise<void> {
    const { context } = this;
    if (!this.hasMissed(name, removed)) return;
    using lock = await context.files.lock(serviceLock(context.paths, name), 0);
    if (lock === undefined) return;
    if (!this.hasMissed(name, removed)) return;
    context.log(`${name}: removing it, as another master has done`);
    if (typeof removed.version === "number") await clearService(context, name);
    else {
      await dropJob(context, name);
      removeOwnJobFiles(context, name);
    }
    pruneArchives(context, name);
    this.endTasks(name, removed).catch((error: Error) => this.fail(name, error));
  }

  private hasMissed(name: string, removed: Removed): boolean {
    const { context } = this;
    return isMissed(removed, {
      version: readJob(context, name)?.hash ?? versionOf(readService(context, name)),
      claims: readClaims(context, name),
      removed: readRemoved(context, name).get(name),
    });
  }

  /** This launcher may have taken their frameworks over, so no other would take them for strays. */
  private async endTasks(name: string, removed: Removed): Promise<void> {
    const { tasks } = await this.context.launcher.view(0, name);
    const frameworks = tasks.filter((task) => runsRemoved(task, removed)).map(({ framework }) => framework);
    await endFrameworks(this.context, name, frameworks);
  }

  private fail(name: string, error: Error): void {
    this.context.log(`${name}: cannot remove it: ${error.message}`);
  }
}
