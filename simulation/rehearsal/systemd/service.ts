import { randomBytes } from "node:crypto";
import * as readline from "node:readline";
import type { Outcome } from "../../mesos/status-update";
import { Machine } from "../machine";
import { MachineCommand } from "../machine-command";
import { serviceEnvironment } from "./environment";
import { Journal } from "./journal";
import { narrate } from "./narration";
import { CommandList, ExecCommand, ServiceDefinition } from "./service-definition";
import {
  activeState,
  INITIAL_STATE,
  isEnding,
  isIdle,
  Phase,
  ServiceEvent,
  ServiceState,
  transition,
} from "./service-state";
import { expandVariables } from "./words";

/** Result of a start: `canceled` when the service was stopped meanwhile. */
export type StartResult = "done" | "failed" | "canceled";

/** Exit codes of a command whose working directory or program is missing. */
const NOT_STARTED: readonly number[] = [200, 203];

/** Longest time Node can wait, in milliseconds. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** A service of one machine. It carries out the decisions of the state machine, and reports events to it. */
export class Service {
  private current: ServiceState = INITIAL_STATE;
  private commands: MachineCommand[] = [];
  private main?: MachineCommand;
  private timer?: NodeJS.Timeout;
  private invocation = "";
  /** Whether `signal` is already waiting for the last process to end. */
  private ending = false;
  private readonly waiting = new Set<() => void>();
  /** Pending reports of how commands ended. */
  private readonly reports = new Set<Promise<void>>();

  constructor(
    private readonly machine: Machine,
    private readonly journal: Journal,
    /** Settings from its files when they were last read. */
    public definition: ServiceDefinition,
  ) {}

  /** Its current state. */
  public get state(): ServiceState {
    return this.current;
  }

  /** Process id of its main process in the machine, 0 when there is none. */
  public get mainPid(): number {
    return this.main?.pid ?? 0;
  }

  /** Id of its current or last run. */
  public get invocationId(): string {
    return this.invocation;
  }

  /** Starts it unless it runs, and waits until it is up or has failed. If it is stopping, it waits for that first. */
  public async start(): Promise<StartResult> {
    await this.until(() => !isEnding(this.current.phase) || undefined);
    if (!this.machine.running) return "canceled";
    this.dispatch({ kind: "start", at: Date.now() });
    const result = await this.until(() => startResult(this.current));
    // so that the process id is known after a start
    await this.main?.entered();
    return result;
  }

  /** Stops it and waits until nothing of it is left. */
  public async stop(): Promise<void> {
    this.dispatch({ kind: "stop" });
    await this.until(() => isIdle(this.current.phase) || undefined);
  }

  /** Whether it runs, and has commands for a reload. */
  public get canReload(): boolean {
    return this.current.phase === "running" && this.definition.commands.ExecReload.length > 0;
  }

  /** Runs its commands for a reload. It goes on running if they fail. */
  public async reload(): Promise<StartResult> {
    const { code } = await this.runInOrder(this.definition.commands.ExecReload, "running");
    return code === 0 ? "done" : "failed";
  }

  /** Forgets that it failed. */
  public resetFailed(): void {
    this.dispatch({ kind: "resetFailed" });
  }

  /** Marks it as dead without stopping anything, because the machine is losing its power. */
  public abandon(): void {
    clearTimeout(this.timer);
    this.current = { ...this.current, phase: "dead", stopping: true };
  }

  private dispatch(event: ServiceEvent): void {
    const before = this.current;
    const { state, effects } = transition(before, event, this.definition);
    this.current = state;
    if (isIdle(before.phase) && !isIdle(state.phase)) this.invocation = randomBytes(16).toString("hex");
    for (const text of narrate(before, state, this.definition)) this.journal.add(this.name, text);
    for (const effect of effects) {
      if (effect.kind === "timer") this.setTimer(effect.seconds);
      else if (effect.kind === "run") this.track(this.runList(effect.list));
      else if (effect.kind === "runMain") this.track(this.runMain());
      else void this.signal(effect.signal);
    }
    for (const look of [...this.waiting]) look();
  }

  private get name(): string {
    return this.definition.name.full;
  }

  private setTimer(seconds: number): void {
    clearTimeout(this.timer);
    if (seconds === Infinity) return;
    this.timer = setTimeout(
      () => this.dispatch({ kind: "timeout", at: Date.now() }),
      Math.min(seconds * 1000, LONGEST_TIMER_MS),
    );
  }

  private track(report: Promise<void>): void {
    this.reports.add(report);
    void report.finally(() => this.reports.delete(report));
  }

  private async runList(list: CommandList): Promise<void> {
    this.dispatch({
      kind: "commandsDone",
      outcome: await this.runInOrder(this.definition.commands[list], this.current.phase),
    });
  }

  private async runMain(): Promise<void> {
    const { type, commands } = this.definition;
    if (type === "oneshot") {
      return this.dispatch({
        kind: "mainExited",
        outcome: await this.runInOrder(commands.ExecStart, "start"),
      });
    }
    const [first] = commands.ExecStart;
    const command = first && this.spawn(first);
    if (first === undefined || command === undefined) return;
    this.main = command;
    const ended = this.ended(command);
    if (type === "exec") await command.executing();
    if (type === "simple" || !(await couldNotStart(command, ended))) this.dispatch({ kind: "mainStarted" });
    const outcome = await ended;
    this.dispatch({ kind: "mainExited", outcome: first.mayFail ? { code: 0 } : outcome });
  }

  /** Runs commands one after another until one fails or the service leaves the phase. */
  private async runInOrder(commands: readonly ExecCommand[], phase: Phase): Promise<Outcome> {
    // MAINPID needs its process id
    await this.main?.entered();
    for (const exec of commands) {
      const command = this.current.phase === phase ? this.spawn(exec) : undefined;
      if (command === undefined) return { code: 0 };
      if (phase === "start") this.main = command;
      const outcome = await this.ended(command);
      if (outcome.code !== 0 && !exec.mayFail) return outcome;
    }
    return { code: 0 };
  }

  /** Starts one command line; undefined if its environment files cannot be read or the machine is off. */
  private spawn(exec: ExecCommand): MachineCommand | undefined {
    const env = this.environment();
    if (env === undefined || !this.machine.running) return undefined;
    const command = this.machine.start(expandVariables(exec.words, env), {
      env,
      cwd: this.definition.workingDirectory,
    });
    command.child.stdin.end();
    for (const output of [command.child.stdout, command.child.stderr]) {
      readline.createInterface({ input: output }).on("line", (line) => this.journal.add(this.name, line));
    }
    this.commands = [...this.commands.filter((earlier) => !earlier.gone), command];
    return command;
  }

  private environment(): Record<string, string> | undefined {
    try {
      const own = {
        INVOCATION_ID: this.invocation,
        ...(this.mainPid > 0 ? { MAINPID: String(this.mainPid) } : {}),
      };
      return { ...own, ...serviceEnvironment(this.definition, this.machine.root) };
    } catch (error) {
      this.journal.add(
        this.name,
        `${this.name}: Failed to load environment files: ${(error as Error).message}`,
      );
      this.dispatch({ kind: "refused" });
      return undefined;
    }
  }

  /** Waits for the end of a command. One that could not even be started counts as a missing program. */
  private ended(command: MachineCommand): Promise<Outcome> {
    return command.drained.catch((error: unknown) => {
      this.journal.add(this.name, String(error));
      return { code: 203 };
    });
  }

  private async signal(signal: NodeJS.Signals): Promise<void> {
    const isMixed = this.definition.killMode === "mixed" && signal !== "SIGKILL";
    if (isMixed || this.definition.killMode === "process") await this.main?.endItself(signal);
    if (this.definition.killMode === "process") this.commands = [];
    await Promise.all(this.commands.map((command) => command.signal(isMixed ? "SIGKILL" : signal)));
    if (this.ending) return;
    this.ending = true;
    for (const command of this.commands) await command.untilGone();
    // an end that is reported later would count for the next run
    await Promise.all(this.reports);
    this.ending = false;
    this.commands = [];
    this.main = undefined;
    this.dispatch({ kind: "gone" });
  }

  /** Calls `probe` after every change of state until it returns a value, because a state may last only a moment. */
  private until<T>(probe: () => T | undefined): Promise<T> {
    return new Promise((resolve) => {
      const look = () => {
        const seen = probe();
        if (seen === undefined) return;
        this.waiting.delete(look);
        resolve(seen);
      };
      this.waiting.add(look);
      look();
    });
  }
}

/** Whether a command has ended because its working directory or its program is missing. */
async function couldNotStart(command: MachineCommand, ended: Promise<Outcome>): Promise<boolean> {
  return command.hasEnded && NOT_STARTED.includes((await ended).code ?? 0);
}

/** Result of a start; undefined while it is in progress. */
function startResult({ phase, result, stopping }: ServiceState): StartResult | undefined {
  if (activeState(phase) === "active") return "done";
  if (!isIdle(phase)) return undefined;
  if (stopping) return "canceled";
  return phase === "dead" && result === "success" ? "done" : "failed";
}
