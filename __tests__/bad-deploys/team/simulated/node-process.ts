/** Runs the code of commands and steps as simulated processes, each with its own modules, variables, folder, timers and signals. */
import { EventEmitter } from "node:events";
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { Readable } from "node:stream";
import { type Machine, Process } from "../../../launcher/simulation/world/machine";
import { Child, type SpawnOptions } from "./child";
import { Modules, type Patches } from "./modules";

/** The result of a program for which the caller has waited. */
export interface Finished {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The models of all that is outside a process. */
export interface Outside {
  readonly patches: Patches;
  spawn(child: Child, args: readonly string[]): Promise<number>;
  /** No time passes in it. */
  runAtOnce(
    program: string,
    args: readonly string[],
    options: Required<Omit<SpawnOptions, "detached">>,
  ): Finished;
}

/** Above any id that Linux gives, so that a look into /proc finds nothing. */
const FIRST_PID = 2 ** 23;

/** The table of processes. */
export class Computer {
  private readonly all = new Map<number, NodeProcess | Child>();

  /** @param home a folder for all files */
  constructor(
    public readonly machine: Machine,
    public readonly home: string,
    public readonly outside: Outside,
  ) {}

  public add(one: NodeProcess | Child): number {
    const pid = FIRST_PID + this.all.size;
    this.all.set(pid, one);
    return pid;
  }

  public signal(pid: number, signal: string | 0): true {
    const found = this.all.get(Math.abs(pid));
    if (!(found instanceof Child) || found.hasEnded)
      throw Object.assign(new Error("kill ESRCH"), { code: "ESRCH" });
    if (signal !== 0) found.kill(signal);
    return true;
  }
}

/** The functions of `fs` with a second path. */
const TWO_PATHS = /^(?:rename|link|copyFile|cp)Sync$/;

export class NodeProcess extends Process {
  /** The timers and children that keep it alive. */
  public readonly handles = new Set<object>();
  public readonly children = new Set<Child>();
  /** The exit code. */
  public readonly ended: Promise<number>;
  private readonly process;
  private code = 137;
  private isExiting = false;
  private cancelCheck?: () => void;

  /** @param main loads and starts its code */
  constructor(
    public readonly computer: Computer,
    args: readonly string[],
    public readonly cwd: string,
    public readonly env: Record<string, string | undefined>,
    onLine: (line: string) => void,
    main: (modules: Modules) => unknown,
  ) {
    super(computer.machine, args);
    const output = () => {
      let rest = "";
      const write = (text: string | Buffer) => {
        const lines = `${rest}${text}`.split("\n");
        rest = lines.pop() ?? "";
        if (this.isAlive) lines.forEach((line) => onLine(line));
        return true;
      };
      return Object.assign(new EventEmitter(), { write });
    };
    this.process = Object.assign(new EventEmitter().setMaxListeners(0), {
      argv: [process.execPath, "cdktf-mesos", ...args],
      execArgv: [],
      execPath: process.execPath,
      platform: process.platform,
      versions: process.versions,
      pid: computer.add(this),
      ppid: 1,
      env,
      exitCode: undefined as number | undefined,
      stdin: Readable.from([]),
      stdout: output(),
      stderr: output(),
      cwd: () => cwd,
      getuid: process.getuid,
      nextTick: process.nextTick,
      exit: (code?: number) => this.exit(code),
      kill: (pid: number, signal: string | 0) => computer.signal(pid, signal),
    });
    this.ended = new Promise((done) => this.atExit.add(() => done(this.code)));
    this.atExit.add(() => {
      this.machine.world.hasStreams = true;
      // Terraform stops in order once nobody reads its output.
      for (const child of this.children) child.kill("SIGINT");
    });
    const modules = new Modules(this.globals(), this.builtIns(), computer.outside.patches);
    this.after(this.machine.world.random.between(0.1, 0.4), () => main(modules));
  }

  /** Sends a signal to its process group. */
  public signal(signal: "SIGINT" | "SIGKILL"): void {
    for (const child of this.children) if (!child.options.detached) child.kill(signal);
    if (signal === "SIGKILL") return this.kill();
    this.run(() => {
      if (this.process.emit(signal, signal)) return;
      this.code = 130;
      this.kill();
    });
  }

  protected override perform(action: () => void): void {
    const { world } = this.machine;
    world.hasStreams = true;
    action();
    this.cancelCheck?.();
    this.cancelCheck = world.after(0.0001, () => {
      if (this.isAlive && this.handles.size === 0) this.process.emit("beforeExit");
      if (this.handles.size === 0) this.exit();
    });
  }

  /** Unlike the real one it returns, but nothing that the process does then has an effect. */
  private exit(code = this.process.exitCode ?? 0): void {
    if (!this.isAlive || this.isExiting) return;
    [this.code, this.isExiting] = [code, true];
    this.process.emit("exit", code);
    this.kill();
  }

  private timer(action: () => void, ms = 1, isRepeated = false) {
    const fire = () => {
      if (isRepeated) cancel = this.after(ms / 1000, fire);
      else this.handles.delete(timer);
      action();
    };
    let cancel = this.after(Math.max(ms, 1) / 1000, fire);
    const timer = {
      ref: () => (this.handles.add(timer), timer),
      unref: () => (this.handles.delete(timer), timer),
      close: () => (cancel(), void timer.unref()),
    };
    return timer.ref();
  }

  private globals(): Record<string, unknown> {
    const { machine } = this;
    const now = () => Math.floor(1000 * machine.now());
    const clear = (timer?: { close?(): void }) => timer?.close?.();
    return {
      process: this.process,
      setTimeout: (action: () => void, ms?: number) => this.timer(action, ms),
      setInterval: (action: () => void, ms?: number) => this.timer(action, ms, true),
      setImmediate: (action: () => void) => this.timer(action),
      clearTimeout: clear,
      clearInterval: clear,
      performance: { now: () => 1000 * machine.world.time },
      Math: Object.assign(Object.create(Math) as object, {
        random: () => machine.world.random.between(0, 1),
      }),
      Date: new Proxy(Date, {
        get: (real, name) => (name === "now" ? now : Reflect.get(real, name)) as unknown,
        construct: (real, args) => Reflect.construct(real, args.length === 0 ? [now()] : args) as Date,
      }),
    };
  }

  private builtIns(): Record<string, object> {
    const { cwd, computer } = this;
    const resolve = (...parts: string[]) => path.resolve(cwd, ...parts);
    const inFolder = (name: string, real: (...args: unknown[]) => unknown) => {
      const paths = TWO_PATHS.test(name) ? 2 : 1;
      return (...args: unknown[]) =>
        this.isAlive || /^(?:read|exists|stat)/.test(name)
          ? real(...args.map((one, index) => (index < paths && typeof one === "string" ? resolve(one) : one)))
          : undefined;
    };
    const files = Object.entries(fs).map(([name, one]) => [
      name,
      name.endsWith("Sync") ? inFolder(name, one as never) : one,
    ]);
    const sleep = (
      ms: number,
      value?: unknown,
      { signal, ref = true }: { signal?: AbortSignal; ref?: boolean } = {},
    ) =>
      new Promise((done, fail) => {
        signal?.throwIfAborted();
        const abort = () => (timer.close(), fail(signal?.reason as Error));
        const timer = this.timer(() => (signal?.removeEventListener("abort", abort), done(value)), ms);
        signal?.addEventListener("abort", abort);
        if (!ref) timer.unref();
      });
    const atOnce = (
      program: string,
      args: readonly string[] | SpawnOptions = [],
      options: SpawnOptions = {},
    ) => {
      const [words, own] = Array.isArray(args) ? [args as string[], options] : [[], args as SpawnOptions];
      const result = computer.outside.runAtOnce(program, words, {
        cwd: own.cwd ?? cwd,
        env: own.env ?? this.env,
      });
      return "encoding" in own
        ? result
        : { ...result, stdout: Buffer.from(result.stdout), stderr: Buffer.from(result.stderr) };
    };
    return {
      "node:process": this.process,
      "node:fs": Object.fromEntries(files) as object,
      "node:os": { ...os, homedir: () => computer.home, tmpdir: () => computer.home },
      "node:path": {
        ...path,
        resolve,
        relative: (from: string, to: string) => path.relative(resolve(from), resolve(to)),
      },
      "node:timers/promises": { setTimeout: sleep },
      "node:child_process": {
        spawn: (program: string, args: readonly string[], options: SpawnOptions = {}) => {
          const child = new Child(this, program, options);
          const fail = (error: Error) =>
            this.machine.world.fail(`the model of ${program} has thrown ${error.stack}`);
          if (this.isAlive) computer.outside.spawn(child, args).then((code) => child.exit(code), fail);
          return child.handle;
        },
        spawnSync: atOnce,
        execFileSync: (program: string) => {
          throw new Error(`the simulation has no ${program}`);
        },
        exec: (
          line: string,
          options: SpawnOptions,
          done: (error: boolean, stdout: unknown, stderr: unknown) => void,
        ) => {
          this.timer(() => {
            const { status, stdout, stderr } = atOnce(line, options);
            done(status !== 0, stdout, stderr);
          }, 1000);
          return {};
        },
      },
    };
  }
}
