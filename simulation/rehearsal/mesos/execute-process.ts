import type { ClusterEvent } from "../../mesos/cluster-event";
import type { FrameworkInfo } from "../../mesos/cluster-state";
import type { Terminal } from "../../mesos/execute/command-line";
import type { Flags } from "../../mesos/execute/flags";
import { ExecuteSession } from "../../mesos/execute/session";
import { MESSAGES } from "../../mesos/messages";
import type { TaskInfo } from "../../mesos/task-info";
import type { Call } from "../stand-in/stand-ins";
import type { Cluster } from "./cluster";
import { Fault, faultOf } from "./faults";

/** Options for one run of mesos-execute. */
export interface ExecuteOptions {
  readonly call: Call;
  readonly terminal: Terminal;
  readonly cluster: Cluster;
  /** Root directory of the machine it runs on. */
  readonly root: string;
  readonly flags: Flags;
  readonly task: TaskInfo;
}

/** Time for which no master answers with the fault `master-silent`, in seconds. */
const SILENCE_SEC = 20;

/** Machines of a rehearsal have addresses on loopback. */
const LOOPBACK = "127.0.0.1";

/** A running mesos-execute of a rehearsal, connected to its cluster. */
export class ExecuteProcess {
  private readonly session: ExecuteSession;
  private readonly process: number;
  private readonly fault?: Fault;
  private readonly isFirst: boolean;
  private finish: (code: number) => void = () => undefined;

  constructor(private readonly options: ExecuteOptions) {
    const { task, cluster, root, flags, terminal } = options;
    this.session = new ExecuteSession(flags, task, {
      ...terminal,
      detect: () => this.detected()?.name,
      subscribe: (framework, info) => this.subscribe(framework, info),
      call: (event) => this.call(event),
      finish: (code) => this.finish(code),
    });
    this.process = cluster.connect((message) => this.session.hear(message));
    this.fault = faultOf(root, task.name);
    this.isFirst = cluster.countRun(task.name) === 1;
  }

  /** Runs to its end, or until it is killed; settles with the exit code when nothing of its task is left. */
  public async run(): Promise<number> {
    const { call, cluster } = this.options;
    if (this.fault === "master-silent" && this.isFirst)
      cluster.happen({ kind: "silence", forSec: SILENCE_SEC });
    const code = new Promise<number>((resolve) => (this.finish = resolve));
    call.gone.addEventListener("abort", () => this.finish(143), { once: true });
    if (call.gone.aborted) this.finish(143);
    else this.session.start(LOOPBACK);
    const exit = await code;
    this.session.close();
    await cluster.release(this.process);
    return exit;
  }

  private subscribe(framework: string | undefined, info: FrameworkInfo): boolean {
    const { cluster } = this.options;
    // a master that does not lead redirects it to the leader, but it does not follow
    if (this.detected()?.leads !== true) return false;
    cluster.happen({
      kind: "subscribe",
      process: this.process,
      framework,
      info: { ...info, ...this.plannedFaults() },
    });
    // once accepted, it does not ask again, however long the answer takes
    return this.isSubscribed;
  }

  /** The leader refuses its calls once another process has subscribed in its place. */
  private call(event: ClusterEvent): void {
    if (this.isSubscribed) this.options.cluster.happen(event);
  }

  private get isSubscribed(): boolean {
    return this.options.cluster.state.frameworks.some(({ process }) => process === this.process);
  }

  /** The master that it connects to: the one ZooKeeper names, or the one in its flags. */
  private detected(): { name: string; leads: boolean } | undefined {
    const { flags, cluster } = this.options;
    const { master = "" } = flags;
    const leader = cluster.state.leader?.address;
    if (leader === undefined) return undefined;
    const hosts = /^zk:\/\/(?:[^@/]*@)?([^/]+)/.exec(master)?.[1]?.split(",");
    if (hosts === undefined) {
      const name = master.replace(/^master@/, "");
      const host = name.split(":")[0] ?? "";
      return { name, leads: host === leader || !cluster.masters.includes(host) };
    }
    const names = hosts.map((host) => host.split(":")[0] ?? "");
    // a machine that is a cluster of its own answers at every address
    return { name: `${names.includes(leader) ? leader : names[0]}:5050`, leads: true };
  }

  private plannedFaults(): Pick<FrameworkInfo, "offered" | "refusal"> {
    const tooLittle = this.fault === "first-offer-too-small" && this.isFirst;
    return {
      offered: this.fault === "no-offer" ? "nothing" : tooLittle ? "too-little" : undefined,
      refusal: this.fault === "refused" ? MESSAGES.plannedFault : undefined,
    };
  }
}
