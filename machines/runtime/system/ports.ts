/** Everything through which the launcher reaches the world. Machines have the real ones, and tests simulate them. */
import type { LogTopic } from "../../protocol/requests/messages";
import type { AgentState, GetTasks, MasterState, SchedulerEvent } from "../model/mesos-json";
import type { Paths } from "../model/paths";
import type { Periods } from "../model/periods";

/** The machine on which the launcher runs. */
export interface Host {
  readonly clock: Clock;
  readonly files: Files;
  readonly processes: Processes;
  readonly mesos: Mesos;
  readonly network: Network;
  readonly web: Web;
  readonly paths: Paths;
  readonly periods: Periods;
  /** The address at which other machines reach this one, or an empty text. */
  readonly address: string;
  /** Writes a line to standard error. A command puts its name before it. */
  log(line: string, topic?: LogTopic): void;
}

/** The part of a host that most readers and writers of files need. */
export type Store = Pick<Host, "files" | "paths">;

/** All times and periods are in seconds, with fractions. */
export interface Clock {
  /** The time since 1970. It can jump. */
  now(): number;
  /** The time since some start. It never jumps, so use it for time limits. */
  elapsed(): number;
  /** Calls a function later, and returns one that cancels this. */
  after(seconds: number, action: () => void): () => void;
  sleep(seconds: number): Promise<void>;
}

/** Outside `/run`, each change but `append` outlasts a loss of power. */
export interface Files {
  /** The text of a file, or undefined if there is none. */
  read(path: string): string | undefined;
  /**
   * Replaces a file atomically.
   *
   * @param mode default 0o600
   */
  write(path: string, text: string | Buffer, mode?: number): void;
  append(path: string, text: string): void;
  exists(path: string): boolean;
  /** The sorted names in a folder; none if it does not exist. */
  list(folder: string): string[];
  /** Creates a folder and its parents, unless it exists. */
  makeFolder(path: string, mode: number): void;
  /** Removes a file, or a folder with all that is in it. Does nothing if there is none. */
  remove(path: string): void;
  /**
   * Takes the lock of a file, as `flock` does: it ends with this process at the latest.
   *
   * @returns the lock, which may be disposed of more than once, or undefined if another process has held it for that long
   */
  lock(path: string, waitSec: number): Promise<Disposable | undefined>;
}

/** The file system below `Files`. It writes in place, and a loss of power can undo any change that `sync` has not flushed. */
export interface Disk extends Files {
  rename(from: string, to: string): void;
  /** Flushes the content of a file, or the names in a folder. */
  sync(path: string): void;
}

export interface RunOptions {
  readonly input?: string | Buffer;
  /** Added to the variables of this process. */
  readonly environment?: Readonly<Record<string, string>>;
}

export interface Finished {
  /** The exit code; 127 if there is no such program, and 128 plus the number of a signal. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunningProcess {
  /** @param signal default SIGTERM */
  kill(signal?: "SIGKILL"): void;
}

export interface ProcessListener {
  /** A line of standard output or standard error. */
  line(text: string): void;
  /** Called after the last line. */
  ended(code: number): void;
}

export interface Processes {
  /** Runs a program to its end. It never throws. */
  run(program: string, args: readonly string[], options?: RunOptions): Promise<Finished>;
  /** Starts a program that may outlive this process. */
  start(program: string, args: readonly string[], options: RunOptions, to: ProcessListener): RunningProcess;
  /** The processes of this machine that have an argument with one of these beginnings. */
  find(prefixes: readonly string[]): RunningProcess[];
}

export interface WebRequest {
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** The time for the whole answer, in seconds. */
  readonly limitSec: number;
}

export interface WebResponse {
  /** Whether a response came, with a status from 200 to 299. */
  readonly ok: boolean;
  /** The body, or the reason why no answer came. */
  readonly text: string;
}

/** Sends a request by HTTP or HTTPS. It uses no proxy, follows no redirect and never throws. */
export type Web = (request: WebRequest) => Promise<WebResponse>;

/** Connections that carry whole frames, in order. */
export interface Network {
  /** Frames may be sent at once. */
  connect(address: string, port: number, to: ConnectionListener): Connection;
  /** Returns a function that stops listening. */
  listen(address: string, port: number, to: PortListener): () => void;
}

export interface PortListener {
  /** Someone has connected from the address `caller`. `open` must be called at once. */
  accept(open: (to: ConnectionListener) => Connection, caller: string): void;
  /** Called once if the port cannot be opened. */
  failed(reason: string): void;
}

export interface Connection {
  send(frame: Buffer): void;
  close(): void;
}

export interface ConnectionListener {
  frame(frame: Buffer): void;
  /** Called once if the connection is refused or ends, unless `close` has ended it. */
  closed(): void;
}

export interface SubscriptionListener {
  event(event: SchedulerEvent): void;
  /** Called once if the subscription is refused or ends, unless `close` has ended it. */
  closed(): void;
}

export interface Subscription {
  /** Sends a call of the scheduler API for the subscribed framework. */
  call(call: object): Promise<boolean>;
  close(): void;
}

/** Mesos' HTTP API. An endpoint is `HOST:PORT`. Nothing here throws: without a good answer, the result is undefined or false. */
export interface Mesos {
  /** The endpoints at which a master may answer: that of the last known leader, this host's, and the others. */
  masters(): string[];
  /**
   * `/state` of the leading master.
   *
   * @param last an earlier result. If the response is the same, that object is returned, because parsing a large one is expensive
   */
  state(last?: MasterState): Promise<MasterState | undefined>;
  /** All that the leading master knows of tasks, with reasons and messages. */
  tasks(): Promise<GetTasks | undefined>;
  agentState(endpoint: string): Promise<AgentState | undefined>;
  agentTasks(endpoint: string): Promise<GetTasks | undefined>;
  /** Reads any other path of a master or an agent, such as `/flags` or `/files/read?…`. */
  read(endpoint: string, path: string): Promise<string | undefined>;
  /** Ends a framework and its task. It follows no redirect, so that a decision never reaches a later leader. */
  tearDown(leader: string, framework: string): Promise<boolean>;
  /** Makes a call such as `DRAIN_AGENT` to the leading master. */
  changeAgent(type: string, agent: string, fields?: object): Promise<boolean>;
  /** Sends a `SUBSCRIBE` call to this master, and follows no redirect. */
  subscribe(leader: string, call: object, to: SubscriptionListener): Subscription;
}

/** The launcher's end of a session with a client. */
export interface Session {
  receive(line: string): void;
  /** The client sends no more. Settles once all requests have ended. */
  end(): Promise<void>;
}

/** The client of a session. */
export interface SessionPeer {
  write(text: string): void;
  /** Only in the launcher's process: ends the session here, so that a process with full rights takes it over. */
  decline?(): void;
}
