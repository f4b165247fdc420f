import { eventually } from "../../../../simulation/aws/account/eventually";
import type { Fault } from "../../../../simulation/rehearsal/mesos/faults";

/** A cluster of one of the simulators, on which recorded commands run again. */
export interface Stand {
  /** Address of a master that leads. */
  readonly master: string;
  /** A command for tasks that are to serve HTTP at port 80, if this simulator really checks their health. */
  readonly webServer: string;
  /** Starts mesos-execute. */
  execute(args: readonly string[]): Execution;
  /** Writes a file of the machine that has mesos-execute. */
  write(file: string, text: string): Promise<void> | void;
  /** Makes a task fail, if it does not do so here by itself, and no other. */
  plan(task: string, fault: Fault | undefined): Promise<void> | void;
  /** Ends all agents; what runs there goes on. */
  loseAgents(): Promise<void> | void;
  /** Kills the leading master and starts it again. */
  restartMaster(): Promise<void> | void;
  /**
   * Requests a URL of the leading master with curl, on the machine that has mesos-execute.
   *
   * @param url relative to the leader's
   * @param options of curl
   */
  ask(url: string, ...options: readonly string[]): Promise<string>;
}

/** The text of a mesos-execute whose task runs, and of one whose task is healthy. */
export const IS_RUNNING = /TASK_RUNNING for task '.*'\n {2}source: SOURCE_EXECUTOR\n/;
export const IS_HEALTHY = /healthy\?: 1\n/;

/** The text of a mesos-execute that a master has accepted. */
export const IS_SUBSCRIBED = /^Subscribed with ID .*\n/m;

/** A mesos-execute that runs, or has run, below `timeout`. */
export abstract class Execution {
  /** Its output so far. */
  public abstract readonly output: string;

  /** Id of its framework, once it has printed it. */
  public get framework(): string | undefined {
    return /^Subscribed with ID (.*)\n/m.exec(this.output)?.[1];
  }

  /** Waits until it has printed this so often. */
  public async prints(text: RegExp, times = 1): Promise<void> {
    const isThere = () => this.output.split(text).length > times;
    if (await this.comesTrue(isThere)) return;
    throw new Error(`mesos-execute must print ${text} ${times} times, got ${this.output}`);
  }

  /** Sends it a signal. */
  public abstract signal(name: string): Promise<void>;

  /** Its exit code, as a shell reports it, once everything it printed is here. */
  public abstract exit(): Promise<number>;

  protected comesTrue(condition: () => boolean): Promise<boolean> {
    return eventually(condition, 60_000);
  }
}

/** The JSON that the leader answers. */
export async function jsonOf(stand: Stand, url: string, options: readonly string[] = []): Promise<unknown> {
  return JSON.parse(await stand.ask(url, ...options));
}
