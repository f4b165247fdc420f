import { randomUUID } from "node:crypto";
import type { ClusterEvent, Message } from "../cluster-event";
import type { FrameworkInfo } from "../cluster-state";
import { MESSAGES } from "../messages";
import type { TaskInfo } from "../task-info";
import type { Terminal } from "./command-line";
import type { Flags } from "./flags";
import { react, type SchedulerState } from "./scheduler";

/** How a simulated mesos-execute prints, and reaches the masters. */
export interface ExecuteChannel extends Pick<Terminal, "print" | "log"> {
  /** Host and port of the master that it would connect to now; undefined while there is none. */
  detect(): string | undefined;
  /**
   * Asks that master to accept it as a framework.
   *
   * @param framework the id it had before
   * @returns whether it may expect messages now
   */
  subscribe(framework: string | undefined, info: FrameworkInfo): boolean;
  /** Sends a call to the leading master. */
  call(event: ClusterEvent): void;
  /** Ends the program. */
  finish(code: number): void;
}

/** Interval between attempts to subscribe, in seconds. */
const SUBSCRIBE_SEC = 1;

/** Calls a function later, and returns one that cancels this. */
function inRealTime(seconds: number, action: () => void): () => void {
  const timer = setTimeout(action, seconds * 1000);
  return () => clearTimeout(timer);
}

/** A running mesos-execute. The caller sends and receives its messages. */
export class ExecuteSession {
  private state: SchedulerState;
  private master?: string;
  private connected = false;
  private cancelAttempt?: () => void;
  private cancelKill?: () => void;

  constructor(
    private readonly flags: Flags,
    task: TaskInfo,
    private readonly channel: ExecuteChannel,
    private readonly after = inRealTime,
  ) {
    this.state = { task, launched: false };
  }

  /**
   * Starts to look for a master.
   *
   * @param ip address on which the program listens
   */
  public start(ip: string): void {
    const { channel } = this;
    if (ip.startsWith("127.")) channel.log("W", "scheduler.cpp:174", MESSAGES.loopback);
    channel.log("I", "scheduler.cpp:189", MESSAGES.version);
    channel.log("I", "scheduler.cpp:342", MESSAGES.authenticatee);
    this.keepConnecting();
  }

  /** Switches to another master, or to none, as soon as that is known. */
  public switchMaster(): void {
    this.forgetMaster();
    this.connect();
  }

  /** Acts on a message of the master. */
  public hear(message: Message): void {
    const { channel } = this;
    if (message.kind === "closed") this.disconnected(message.orderly ? "ended" : "broken");
    const reaction = react(this.state, message, randomUUID());
    this.state = reaction.state;
    for (const line of reaction.lines) channel.print(line);
    for (const event of reaction.calls) channel.call(event);
    const { end } = reaction;
    if (end?.error !== undefined) channel.log("E", "execute.cpp:674", MESSAGES.exit(end.error));
    if (end !== undefined) return channel.finish(end.code);
    if (message.kind === "update" && message.update.state === "TASK_RUNNING") this.killLater();
  }

  /** Handles the end of the connection. `how` is undefined if it was never open. */
  public disconnected(how?: "ended" | "broken"): void {
    if (how === "ended") this.channel.log("E", "scheduler.cpp:818", MESSAGES.endOfFile);
    if (how === "broken") this.channel.log("E", "scheduler.cpp:808", MESSAGES.brokenStream);
    this.channel.log("I", "scheduler.cpp:499", MESSAGES.redetecting);
    this.forgetMaster();
  }

  /** Stops its timers. */
  public close(): void {
    this.cancelAttempt?.();
    this.cancelKill?.();
  }

  private forgetMaster(): void {
    this.connected = false;
    this.master = undefined;
  }

  private keepConnecting(): void {
    this.cancelAttempt = this.after(SUBSCRIBE_SEC, () => this.keepConnecting());
    this.connect();
  }

  private connect(): void {
    if (this.connected) return;
    const master = this.channel.detect();
    if (master === undefined) return;
    if (master !== this.master) this.channel.log("I", "scheduler.cpp:525", MESSAGES.masterDetected(master));
    this.master = master;
    this.connected = this.channel.subscribe(this.state.framework, this.info());
  }

  /** Its description of itself, for the master. */
  private info(): FrameworkInfo {
    const { checkpoint = false, partition_aware: partitionAware = true, role = "*", principal } = this.flags;
    return { user: "root", role, principal, checkpoint, partitionAware };
  }

  private killLater(): void {
    const { kill_after: seconds } = this.flags;
    if (seconds === undefined) return;
    const kill = () => this.channel.call({ kind: "kill", framework: this.state.framework ?? "" });
    this.cancelKill ??= this.after(seconds, kill);
  }
}
