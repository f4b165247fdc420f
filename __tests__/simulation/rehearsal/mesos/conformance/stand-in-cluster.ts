import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { eventually } from "../../../../../simulation/aws/account/eventually";
import { namespaceMode } from "../../../../../simulation/aws/account/namespace";
import type { ClusterState } from "../../../../../simulation/mesos/cluster-state";
import { parseResources } from "../../../../../simulation/mesos/resources";
import { Machine } from "../../../../../simulation/rehearsal/machine";
import { MachineCommand } from "../../../../../simulation/rehearsal/machine-command";
import { hostPath } from "../../../../../simulation/rehearsal/machine-path";
import { Cluster } from "../../../../../simulation/rehearsal/mesos/cluster";
import { Fault, planFaults } from "../../../../../simulation/rehearsal/mesos/faults";
import { API_PORTS, ApiServer } from "../../../../../simulation/rehearsal/mesos/http/api-server";
import { mesosExecute } from "../../../../../simulation/rehearsal/mesos/mesos-execute";
import { StandIns } from "../../../../../simulation/rehearsal/stand-in/stand-ins";
import { Execution, type Stand } from "../../../mesos/conformance/stand";
import { temporaryDirectory } from "../../support";

/** What a cluster under test is made of. */
export interface ClusterOptions {
  readonly name: string;
  /** Addresses of its masters; no machine is needed for them. */
  readonly masters: readonly string[];
  readonly agents: number;
  readonly resources: string;
  /** How long a silent agent is waited for. */
  readonly agentTimeoutSec?: number;
}

/** Machines that are there for one cluster after the other: all can be agents, the first has mesos-execute. */
export class StandInMachines {
  private readonly clusters: StandInCluster[] = [];

  /** Boots them, at these addresses. */
  public static async boot(addresses: readonly string[]): Promise<StandInMachines> {
    const { directory, remove } = temporaryDirectory();
    const mode = await namespaceMode();
    const boot = (address: string, index: number) =>
      Machine.boot({
        directory: path.join(directory, `m${index}`),
        name: `m${index}`,
        mode,
        address,
        ports: API_PORTS,
      });
    return new StandInMachines(await Promise.all(addresses.map(boot)), remove);
  }

  private constructor(
    public readonly machines: readonly Machine[],
    private readonly remove: () => void,
  ) {
    StandIns.install(this.launcher, {
      "mesos-execute": (call) => mesosExecute(this.launcher, this.current.cluster)(call),
    });
  }

  /** The machine that has mesos-execute. */
  public get launcher(): Machine {
    return this.machines[0] as Machine;
  }

  /** A new cluster, in place of the one before. */
  public form(options: ClusterOptions): StandInCluster {
    this.clusters.at(-1)?.close();
    this.clusters.push(new StandInCluster(this, options));
    return this.current;
  }

  /** Takes the power away. */
  public async close(): Promise<void> {
    this.clusters.at(-1)?.close();
    await Promise.all(this.machines.map((machine) => machine.powerOff()));
    this.remove();
  }

  private get current(): StandInCluster {
    return this.clusters.at(-1) as StandInCluster;
  }
}

/** A cluster of real processes: those of mesos-execute and those of the tasks. */
export class StandInCluster implements Stand {
  public readonly cluster: Cluster;
  /** Nobody checks the health of a task here. */
  public readonly webServer = "exec sleep 300";
  private readonly server: ApiServer;
  private readonly background = new AbortController();

  constructor(
    private readonly standIn: StandInMachines,
    { name, masters, agents, resources, agentTimeoutSec = 75 }: ClusterOptions,
  ) {
    const quorum = Math.floor(masters.length / 2) + 1;
    this.cluster = new Cluster({ name, masters, quorum, agentTimeoutSec, refuseSec: 5 });
    for (const address of masters) this.cluster.masterUp(address);
    for (const machine of standIn.machines.slice(0, agents))
      this.cluster.agentUp(machine, parseResources(resources));
    this.server = new ApiServer(standIn.launcher, this.cluster, false);
  }

  /** Its state as the model has it. */
  public get state(): ClusterState {
    return this.cluster.state;
  }

  /** The leading master. */
  public get master(): string {
    return this.state.leader?.address ?? "";
  }

  /** Writes a file of every machine. */
  public write(file: string, text: string): void {
    for (const { root } of this.standIn.machines) {
      fs.mkdirSync(path.dirname(hostPath(root, file)), { recursive: true });
      fs.writeFileSync(hostPath(root, file), text);
    }
  }

  /** Plans a fault of one task, and removes those of all others. */
  public plan(task: string, fault: Fault | undefined): void {
    for (const { root } of this.standIn.machines) planFaults(root, { [task]: fault });
  }

  /** Starts mesos-execute on its machine. */
  public execute(args: readonly string[]): Execution {
    return new MachineExecution(this.standIn.launcher, args);
  }

  public loseAgents(): void {
    for (const machine of this.standIn.machines) this.cluster.agentDown(machine);
  }

  public restartMaster(): void {
    const { master } = this;
    this.cluster.masterDown(master);
    this.cluster.masterUp(master);
  }

  /** Runs a mesos-execute that has nothing to do with anything, until the cluster is closed. */
  public async executeAside(args: readonly string[], signal = this.background.signal): Promise<number> {
    const ignore = () => undefined;
    const call = { token: "", name: "mesos-execute", cwd: "/", pid: 1, out: ignore, err: ignore };
    return mesosExecute(this.standIn.launcher, this.cluster)({ ...call, args, gone: signal });
  }

  /** Requests a URL with curl. One without a host goes to the leading master. */
  public async ask(url: string, ...options: readonly string[]): Promise<string> {
    const master = `http://${this.master}:5050`;
    const argv = ["curl", "--silent", "--show-error", "--max-time", "30", ...options];
    const { stdout, ...result } = await this.standIn.launcher.run([...argv, new URL(url, master).href]);
    if (result.code !== 0) throw new Error(`curl ${url} ended with ${JSON.stringify(result)}`);
    return stdout;
  }

  /** Fails unless the condition comes true. */
  public async until(condition: (state: ClusterState) => boolean): Promise<void> {
    if (!(await eventually(() => condition(this.state), 30_000))) {
      throw new Error(`this did not come true: ${condition}, got ${JSON.stringify(this.state)}`);
    }
  }

  /** Ends what still runs. */
  public close(): void {
    this.background.abort();
    this.server.close();
    this.cluster.close();
  }
}

/** A mesos-execute of a rehearsal, below `timeout`. */
class MachineExecution extends Execution {
  private readonly command: MachineCommand;
  private readonly closed: Promise<[number | null, NodeJS.Signals | null]>;
  private text = "";

  constructor(
    private readonly machine: Machine,
    args: readonly string[],
  ) {
    super();
    const script = 'exec timeout 300 mesos-execute "$@" 2>&1';
    this.command = machine.start(["bash", "-c", script, "mesos-execute", ...args]);
    const { child } = this.command;
    this.closed = new Promise((resolve) => child.once("close", (...end) => resolve(end)));
    child.stdin.end();
    child.stdout.on("data", (chunk: Buffer) => (this.text += chunk.toString()));
  }

  public get output(): string {
    return this.text;
  }

  public async signal(name: string): Promise<void> {
    await this.machine.run(["kill", "-s", name, String(this.command.pid)]);
  }

  public async exit(): Promise<number> {
    const [code, signal] = await this.closed;
    return signal === null ? (code ?? 0) : 128 + os.constants.signals[signal];
  }
}
