import { parseJson, type TaskInfo } from "../../../../launcher/model/definition";
import { isLive, type SchedulerEvent, type StatusV1 } from "../../../../launcher/model/mesos-json";
import type { Files, ProcessListener } from "../../../../launcher/system/ports";
import { Process } from "../world/machine";
import type { Agent } from "./agent";
import type { Cluster } from "./cluster";
import type { Master } from "./master";
import { Stream } from "./stream";
import { Task } from "./task";

const INFO = { name: "mesos-execute instance" };

/** `mesos-execute`. It outlives the launcher that has started it, and keeps trying the one address that it was given. */
export class MesosExecute extends Process {
  private framework?: string;
  private isSubmitted = false;
  private code = 143;

  constructor(
    private readonly cluster: Cluster,
    private readonly parent: Process,
    files: Pick<Files, "read">,
    args: readonly string[],
    private readonly output: ProcessListener,
  ) {
    super(parent.machine, args);
    cluster.world.stir();
    this.atExit.add(() => parent.after(0.001, () => output.ended(this.code)));
    this.after(cluster.world.random.period(0.02, 0.3), () => {
      const info = parseJson<TaskInfo>(files.read(this.flag("--task=file://")));
      if (info === undefined) this.exit(1, "Failed to load flag 'task': Error reading file");
      else this.connect(info);
    });
  }

  private flag(prefix: string): string {
    return this.args.find((arg) => arg.startsWith(prefix))?.slice(prefix.length) ?? "";
  }

  private connect(info: TaskInfo): void {
    const again = (): void => void this.after(1, () => this.connect(info));
    const master = this.cluster.leaderOn(this.cluster.machineAt(this.flag("--master=")));
    if (master === undefined || !this.machine.reaches(master.machine)) return again();
    const event = (one: SchedulerEvent): void => this.receive(one, master, stream);
    const stream: Stream = new Stream(this, master.process, { event, closed: again });
    const { framework } = this;
    stream.toMaster(() => {
      const id = master.subscribe(stream, INFO, framework)?.id;
      if (id === undefined) return;
      stream.toScheduler(() => {
        this.framework = id;
        this.print(`Subscribed with ID ${id}`);
      });
      this.allocate(master, stream, id, info);
    });
  }

  /** The master's part. It offers once, and not always all agents: this scheduler then declines further offers for good. */
  private allocate(master: Master, stream: Stream, framework: string, info: TaskInfo): void {
    const { random } = this.cluster.world;
    master.process.after(random.period(0.005, 1), () => {
      if (master.frameworks.get(framework)?.stream !== stream) return;
      const active = [...master.agents.keys()].filter((agent) => master.isActive(agent));
      if (active.length === 0) return this.allocate(master, stream, framework, info);
      const offered = random.shuffled(active).slice(random.chance(0.05) ? 1 : 0);
      const agent = offered.find((one) => master.hasRoom(one, info));
      if (agent !== undefined) stream.toScheduler(() => this.submit(master, stream, framework, info, agent));
    });
  }

  private submit(master: Master, stream: Stream, framework: string, info: TaskInfo, agent: Agent): void {
    if (this.isSubmitted) return;
    this.isSubmitted = true;
    // The line comes before the master has the task.
    this.print(`Submitted task '${info.name}' to agent '${agent.id}'`);
    const task = new Task(info, framework, agent, this.parent);
    const send = (): void => stream.toMaster(() => master.accept(stream, task));
    this.after(this.cluster.world.random.period(0.001, 0.02), send);
  }

  private receive({ error, update }: SchedulerEvent, master: Master, stream: Stream): void {
    if (error !== undefined) this.exit(1, `EXIT with status 1: Received an ERROR event: ${error.message}`);
    if (update === undefined) return;
    const { framework = "" } = this;
    const { uuid, state } = update.status;
    for (const line of linesOf(update.status)) this.print(line);
    // It exits before it has acknowledged the end.
    if (!isLive(state)) this.exit(0);
    else if (uuid !== undefined) stream.toMaster(() => master.acknowledge(framework, uuid));
  }

  private print(line: string): void {
    this.parent.after(0, () => this.output.line(line));
  }

  private exit(code: number, lastLine?: string): void {
    if (lastLine !== undefined) this.print(lastLine);
    this.code = code;
    this.kill();
  }
}

function linesOf({ state, task_id, message, source, reason, healthy }: StatusV1): string[] {
  return [
    `Received status update ${state} for task '${task_id.value}'`,
    ...(message === undefined ? [] : [`  message: '${message}'`]),
    `  source: ${source}`,
    ...(reason === undefined ? [] : [`  reason: ${reason}`]),
    ...(healthy === undefined ? [] : [`  healthy?: ${Number(healthy)}`]),
  ];
}
