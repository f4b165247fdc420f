import type { View } from "../../runtime/model/view";
import type { Host, RunningProcess } from "../../runtime/system/ports";
import { forMesos } from "../services/container-start";
import { DISCONNECTED, type Status, SUBMITTED, SUBSCRIBED } from "./execute-output";
import { startExecute, UPDATE_END_SEC } from "./mesos-execute";
import type { LaunchRequest, LaunchResult, Update } from "./controller";

export interface ExecutionListener {
  /** Called once, when it stops looking for an offer. */
  result(result: LaunchResult): void;
  update(update: Update): void;
  /** The process has ended, normally because the launcher has taken its framework over. */
  ended(): void;
}

/** The folder of the definitions that `mesos-execute` reads. They have secrets, so each is removed once it has been read. */
export function startsFolder({ paths }: Pick<Host, "paths">): string {
  return `${paths.run}/starts`;
}

/** One process of `mesos-execute`, from its start until the launcher takes its framework over. */
export class Execution {
  private readonly file: string;
  private readonly process: RunningProcess;
  private framework?: string;
  private agent?: string;
  private isDecided = false;
  /** When the leader last knew its task, or it was submitted. */
  private knownAt?: number;
  private cancelLimit: () => void;
  private lastLine = "";

  constructor(
    private readonly host: Host,
    private readonly request: LaunchRequest,
    private readonly to: ExecutionListener,
  ) {
    this.file = `${startsFolder(host)}/${request.task.id}.json`;
    // Files are added only now, so that queued starts have no copy of them in memory.
    const { json, hasFiles } = forMesos(host, request.task.service, request.definition);
    // It gets the leader's address, not ZooKeeper's. If this machine is paused, it then cannot start what a later leader has started.
    const submission = {
      json,
      hasFiles,
      file: this.file,
      master: request.leader.endpoint,
      isCheckpointed: true,
    };
    this.process = startExecute(host, submission, {
      line: (text) => this.read(text),
      update: (status) => this.publish(status),
      ended: (code) => this.finish(code),
    });
    this.cancelLimit = this.limit(host.periods.MASTER_SEC, "no-master");
  }

  /** Ends the process once it is useless. Otherwise it would look for a lost leader, or wait for a lost task, forever. */
  public reconcile({ leader, frameworks }: View): void {
    const { clock, periods } = this.host;
    if (leader !== undefined && leader.id !== this.request.leader.id) return this.giveUp("cancelled");
    // The view may list the task before we have read the output that reports its submission.
    if (frameworks.some(({ id, service }) => id === this.framework && service !== undefined)) {
      this.knownAt = clock.elapsed();
    } else if (this.knownAt === undefined) {
      if (!this.isDecided && !this.request.isStillWanted()) this.giveUpUnlessSubmitted("cancelled");
    } else if (leader !== undefined && clock.elapsed() - this.knownAt >= periods.UNLISTED_SEC)
      this.process.kill();
  }

  private limit(seconds: number, kind: "no-master" | "no-offer"): () => void {
    return this.host.clock.after(seconds, () => this.giveUpUnlessSubmitted(kind));
  }

  /** After the launcher was paused, timers fire before unread output arrives. The task may have run by then, and a job would run twice. */
  private giveUpUnlessSubmitted(kind: "no-master" | "no-offer" | "cancelled"): void {
    this.host.clock.after(UPDATE_END_SEC, () => this.isDecided || this.giveUp(kind));
  }

  private giveUp(kind: "no-master" | "no-offer" | "cancelled"): void {
    this.process.kill();
    this.decide({ kind });
  }

  private decide(result: LaunchResult): void {
    if (this.isDecided) return;
    this.isDecided = true;
    this.cancelLimit();
    this.host.files.remove(this.file);
    this.to.result(result);
  }

  private read(line: string): void {
    this.lastLine = line;
    this.request.line?.(line);
    if (!this.isDecided) this.follow(line);
    // If the master is restarting, the process would subscribe again, and its task would end with it. Without a subscriber, the new
    // leader keeps the task until the launcher takes it over.
    else if (DISCONNECTED.test(line)) this.process.kill();
  }

  private follow(line: string): void {
    const [framework, agent] = [SUBSCRIBED.exec(line)?.[1], SUBMITTED.exec(line)?.[1]];
    if (framework !== undefined) {
      // The master at that address may have been restarted. The id of a framework begins with that of the master where it first subscribed.
      const isSame = this.framework === undefined && framework.startsWith(`${this.request.leader.id}-`);
      if (!isSame) return this.giveUp("cancelled");
      this.framework = framework;
      this.host.files.remove(this.file);
      this.cancelLimit();
      this.cancelLimit = this.limit(this.host.periods.OFFER_SEC, "no-offer");
    } else if (agent !== undefined && this.framework !== undefined) {
      this.knownAt = this.host.clock.elapsed();
      this.agent = agent;
      this.decide({ kind: "submitted", framework: this.framework, agent });
    }
  }

  private publish(status: Status): void {
    if (this.framework === undefined) return;
    this.to.update({ ...this.request.task, framework: this.framework, agent: this.agent, ...status });
  }

  private finish(code: number): void {
    this.decide({ kind: "ended", code, lastLine: this.lastLine });
    this.to.ended();
  }
}
