import { EventEmitter } from "node:events";
import { PassThrough, Writable } from "node:stream";
import type { NodeProcess } from "./node-process";

/** The time in which data crosses a pipe, in seconds. */
const PIPE_SEC = 0.01;

export interface SpawnOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly detached?: boolean;
}

/** A modelled program that a process has started. The model uses this end, and the process uses `handle`. */
export class Child {
  public readonly pid: number;
  public readonly cwd: string;
  public readonly env: NonNullable<SpawnOptions["env"]>;
  /** Like a `ChildProcess`. */
  public readonly handle;
  /** All of the input, once it has ended. */
  public readonly input: Promise<string>;
  public onInput?: (text: string) => void;
  /** Handles signals. Without it, they end the program, as they end ssh. */
  public onSignal?: (signal: string) => void;
  /** The last signal that it has got. */
  public signal?: string;
  public hasEnded = false;
  private readonly endInput: () => void;

  constructor(
    private readonly parent: NodeProcess,
    public readonly program: string,
    public readonly options: SpawnOptions,
  ) {
    this.pid = parent.computer.add(this);
    this.cwd = options.cwd ?? parent.cwd;
    this.env = { ...(options.env ?? parent.env) };
    const { promise, resolve } = Promise.withResolvers<string>();
    let received = "";
    this.input = promise;
    this.endInput = () => this.later(() => resolve(received));
    const stdin = new Writable({
      write: (chunk: Buffer, _, done) => {
        if (parent.isAlive && !this.hasEnded)
          this.later(() => (this.onInput ? this.onInput(`${chunk}`) : (received += `${chunk}`)));
        done();
      },
      final: (done) => (this.endInput(), done()),
    });
    const stdio = [stdin, new PassThrough(), new PassThrough()].map((one) =>
      Object.assign(one, { ref() {}, unref() {} }),
    );
    this.handle = Object.assign(new EventEmitter(), {
      pid: this.pid,
      exitCode: null as number | null,
      stdin,
      stdout: stdio[1] as unknown as PassThrough,
      stderr: stdio[2] as unknown as PassThrough,
      stdio,
      kill: (signal = "SIGTERM") => this.kill(signal),
      ref: () => void (this.hasEnded || parent.handles.add(this)),
      unref: () => void parent.handles.delete(this),
    });
    parent.handles.add(this);
    parent.children.add(this);
  }

  public print(text: string): void {
    this.send(this.handle.stdout, text);
  }

  public complain(text: string): void {
    this.send(this.handle.stderr, text);
  }

  public kill(signal: string): void {
    if (this.hasEnded) return;
    if (this.signal !== "SIGKILL") this.signal = signal;
    if (this.onSignal === undefined) this.exit(null);
    else this.onSignal(signal);
  }

  /** Ends the program for its parent. The model sees the end of its input, and may go on, as a remote command does. */
  public exit(code: number | null): void {
    const { parent, handle } = this;
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.endInput();
    parent.children.delete(this);
    parent.after(PIPE_SEC, () => {
      handle.exitCode = code;
      for (const stream of [handle.stdout, handle.stderr]) stream.end();
      handle.emit("exit", code, code === null ? this.signal : null);
      parent.after(PIPE_SEC, () => {
        parent.handles.delete(this);
        handle.emit("close", code, code === null ? this.signal : null);
      });
    });
  }

  private send(stream: PassThrough, text: string): void {
    if (!this.hasEnded) this.parent.after(PIPE_SEC, () => stream.destroyed || stream.write(text));
  }

  private later(action: () => void): void {
    const { world } = this.parent.machine;
    world.after(PIPE_SEC, () => ((world.hasStreams = true), action()));
  }
}
