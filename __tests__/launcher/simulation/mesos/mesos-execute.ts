import type { Files, ProcessListener } from "../../../../machines/runtime/system/ports";
import type { ClusterEvent, Message } from "../../../../simulation/mesos/cluster-event";
import { readCommandLine, type Terminal } from "../../../../simulation/mesos/execute/command-line";
import { type ExecuteChannel, ExecuteSession } from "../../../../simulation/mesos/execute/session";
import type { Subscription } from "../../../../simulation/mesos/http/response";
import { logLine } from "../../../../simulation/mesos/log-line";
import { Process } from "../world/machine";
import type { Cluster } from "./cluster";
import { Stream } from "./stream";

/** `mesos-execute` as a simulated process. It outlives the launcher that has started it. */
export class MesosExecute extends Process {
  private stream?: Stream;
  private code = 143;

  constructor(
    private readonly cluster: Cluster,
    parent: Process,
    files: Pick<Files, "read">,
    args: readonly string[],
    output: ProcessListener,
  ) {
    super(parent.machine, args, parent);
    const print = (text: string): void => {
      for (const line of text.split("\n")) parent.after(0, () => output.line(line));
    };
    const terminal: Terminal = {
      print,
      complain: print,
      log: (level, source, text) =>
        print(logLine(level, new Date(this.machine.now() * 1000), 1, source, text)),
      readFile(path) {
        const text = files.read(path);
        if (text === undefined) throw new Error("No such file or directory");
        return text;
      },
    };
    cluster.world.stir();
    this.atExit.add(() => parent.after(0.001, () => output.ended(this.code)));
    this.after(cluster.world.random.period(0.02, 0.3), () => this.start(terminal));
  }

  private start(terminal: Terminal): void {
    const read = readCommandLine(this.args, terminal);
    if (typeof read === "number") return this.exit(read);
    const { master = "" } = read.flags;
    const detect = () =>
      master.startsWith("zk:") ? `${this.cluster.elected?.machine.address}:5050` : master;
    const channel: ExecuteChannel = {
      ...terminal,
      detect,
      subscribe: (framework, info) =>
        this.subscribe(detect(), { framework, info }, (one) => session.hear(one)),
      call: (event) => this.call(event),
      finish: (code) => this.exit(code),
    };
    const session = new ExecuteSession(read.flags, read.task, channel, this.after.bind(this));
    session.start("127.0.0.1");
  }

  private subscribe(endpoint: string, subscription: Subscription, hear: (message: Message) => void): boolean {
    const master = this.cluster.leaderOn(this.cluster.machineAt(endpoint));
    if (master === undefined || !this.machine.reaches(master.machine)) return false;
    const stream = (this.stream = new Stream(this, master, hear));
    stream.toMaster(() => master.subscribe(stream, subscription));
    return true;
  }

  private call(event: ClusterEvent): void {
    const stream = this.stream as Stream;
    if (event.kind !== "accept") return stream.call(event);
    // It prints that it has submitted the task before the master has it. A random id would not follow from the seed.
    const accept = { ...event, container: `container-${event.offer}` };
    this.after(this.cluster.world.random.period(0.001, 0.02), () => stream.call(accept));
  }

  private exit(code: number): void {
    this.code = code;
    this.kill();
  }
}
