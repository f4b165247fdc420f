import type { LauncherClient } from "../../../machines/launcher/commands/command";
import { startLauncher } from "../../../machines/launcher/daemon/start";
import { labelOf, type TaskInfo } from "../../../machines/runtime/model/definition";
import { FAILOVER_SEC } from "../../../machines/runtime/model/framework-info";
import type { FrameworkJson, MasterState, StatusV1 } from "../../../machines/runtime/model/mesos-json";
import { readRecord, type TaskRecord } from "../../../machines/launcher/model/record";
import type { ProcessListener, SubscriptionListener } from "../../../machines/runtime/system/ports";
import { frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

export interface Execute {
  readonly args: readonly string[];
  readonly environment?: object;
  readonly definition: TaskInfo;
  readonly framework: string;
  readonly startedAt: number;
  isRunning: boolean;
  print(...lines: string[]): void;
  exit(code: number): void;
}

export interface Stream {
  readonly call: object;
  readonly to: SubscriptionListener;
  readonly calls: object[];
  isOpen: boolean;
}

/** The launcher's process on a Mesos that does what the test says. Rules that need a whole cluster are tested in ../simulation. */
export class RunningLauncher extends TestHost {
  public readonly executes: Execute[] = [];
  public readonly streams = new Map<string, Stream>();
  /** What each `mesos-execute` does. By default, its task runs. */
  public onExecute = (execute: Execute): void => this.submit(execute);
  public client?: LauncherClient;

  constructor() {
    super();
    this.processes.start = (_, args, { environment }, to) => this.execute(args, environment, to);
    this.mesos.subscribe = (_, call, to) => {
      const framework = (call as { framework_id: { value: string } }).framework_id.value;
      const stream: Stream = { call, to, calls: [], isOpen: true };
      this.streams.set(framework, stream);
      this.clock.after(0.01, () => {
        this.change(framework, { connected: true, failover_timeout: FAILOVER_SEC });
        to.event({ type: "SUBSCRIBED" });
        this.executes.find((one) => one.framework === framework)?.exit(1);
      });
      return { call: async (body) => stream.calls.push(body) > 0, close: () => (stream.isOpen = false) };
    };
  }

  public async start(seconds = 1): Promise<void> {
    this.client = startLauncher(this);
    await this.pass(seconds);
  }

  public async pass(seconds: number): Promise<void> {
    await this.clock.pass(seconds);
    expect(this.logged.filter((line) => line.includes("unexpected error"))).toEqual([]);
  }

  public get started(): string[] {
    return this.executes.map(({ definition }) => definition.task_id.value);
  }

  public record(task: string): TaskRecord {
    return readRecord(this, task);
  }

  public leadBy(more: Partial<MasterState>): void {
    this.state = { ...masterState(), ...this.state, ...more };
  }

  public add(framework: FrameworkJson): void {
    this.leadBy({ frameworks: [...(this.state?.frameworks ?? []), framework] });
  }

  public change(id: string, more: Partial<FrameworkJson>): void {
    const frameworks = this.state?.frameworks?.map((one) => (one.id === id ? { ...one, ...more } : one));
    if (this.state) this.leadBy({ frameworks });
  }

  public submit({ definition, framework, print }: Execute, state = "TASK_RUNNING"): void {
    const { task_id: id, name } = definition;
    const options = { hash: labelOf(definition, "definition"), since: this.clock.now(), state };
    this.add(frameworkJson(framework, taskJson(id.value, options), { failover_timeout: 0 }));
    print(`Subscribed with ID ${framework}`, `Submitted task '${name}' to agent 'A-1'`);
    print(`Received status update ${state} for task '${id.value}'`, "  source: SOURCE_EXECUTOR");
  }

  /** Sends an update to the launcher that holds a framework. */
  public update(framework: string, state: string, more: Partial<StatusV1> = {}): void {
    const [task] = this.state?.frameworks?.find(({ id }) => id === framework)?.tasks ?? [];
    if (task === undefined) throw new Error(`${framework} has no task`);
    const statuses = [...(task.statuses ?? []), { state, timestamp: this.clock.now() }];
    this.change(framework, { tasks: [{ ...task, state, statuses }] });
    const status = {
      task_id: { value: task.id },
      agent_id: { value: "A-1" },
      state,
      uuid: "dXVpZA==",
      ...more,
    };
    this.streams.get(framework)?.to.event({ type: "UPDATE", update: { status } });
  }

  /** The framework of the last `mesos-execute`. */
  public get last(): string {
    return this.executes.at(-1)?.framework ?? "";
  }

  private execute(args: readonly string[], environment: object | undefined, to: ProcessListener) {
    const file = args.find((word) => word.startsWith("--task="))?.replace("--task=file://", "") ?? "";
    const execute: Execute = {
      args,
      environment,
      isRunning: true,
      startedAt: this.clock.elapsed(),
      definition: JSON.parse(this.files.read(file) ?? "") as TaskInfo,
      framework: `${this.state?.id}-${this.executes.length}`,
      print: (...lines) => lines.forEach((line) => to.line(line)),
      exit: (code) => {
        if (execute.isRunning) this.clock.after(0, () => to.ended(code));
        execute.isRunning = false;
      },
    };
    this.executes.push(execute);
    this.clock.after(0.1, () => execute.isRunning && this.onExecute(execute));
    return { kill: () => execute.exit(143) };
  }
}
