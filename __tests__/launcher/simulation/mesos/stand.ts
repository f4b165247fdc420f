import { STATUS_CODES } from "node:http";
import { respondAsMaster } from "../../../../simulation/mesos/http/master-api";
import { MESSAGES } from "../../../../simulation/mesos/messages";
import { imageNameOf, networksOf } from "../../../../simulation/mesos/task-info";
import type { Fault } from "../../../../simulation/rehearsal/mesos/faults";
import { Execution, type Stand } from "../../../simulation/mesos/conformance/stand";
import { Machine, Process } from "../world/machine";
import { World } from "../world/world";
import { Cluster } from "./cluster";
import type { Master } from "./master";
import { MesosExecute } from "./mesos-execute";
import type { Task } from "./task";

export const CLUSTER = "cluster-a";

/** Only tasks with ids of the launcher run in simulated time. */
export const taskId = (name: string): string => `${name}-1-20261224030000`;

/** The Mesos in simulated time, without launchers, for replays of the recordings. */
export class SimulatedStand implements Stand {
  public readonly master = "10.0.0.1";
  public readonly webServer = "httpd";
  private readonly world = new World(1);
  private readonly cluster: Cluster;
  private readonly files = new Map<string, string>();
  private fault?: Fault;

  private constructor(masters: number) {
    // No offer went missing in the recordings.
    this.world.random.chance = () => false;
    const begins = (task: Task) => void this.world.after(1, () => this.runCommand(task));
    this.cluster = new Cluster(this.world, masters, {
      launched: findObstacle,
      begins,
      serves: () => undefined,
      removes: () => undefined,
    });
  }

  public static async start(masters: number, resources: string): Promise<SimulatedStand> {
    const stand = new SimulatedStand(masters);
    stand.cluster.addAgent(
      Object.fromEntries(resources.split(";").map((part) => part.split(":") as [string, string])),
    );
    await stand.settle();
    return stand;
  }

  public execute(args: readonly string[]): Execution {
    return new SimulatedExecution(
      this.cluster,
      this.files,
      args.map((arg) => arg.replace(/(?<=^--name=)other$/, taskId)),
    );
  }

  public write(file: string, text: string): void {
    this.files.set(file, text);
  }

  public plan(_: string, fault: Fault | undefined): void {
    this.fault = fault;
  }

  public loseAgents(): void {
    for (const { machine } of this.cluster.agents) machine.isCutOff = true;
  }

  public restartMaster(): void {
    this.cluster.elected?.process.kill();
  }

  /** Waits until agents have registered, and all messages have arrived. */
  public settle(): Promise<void> {
    return this.world.run(this.world.sleep(30));
  }

  public async ask(url: string, ...options: readonly string[]): Promise<string> {
    await this.settle();
    const master = this.cluster.elected as Master;
    const { state, machine } = master;
    const data = options.at(-1)?.replace(/0{8}[0-]{27}/, "M") ?? "";
    const request = { method: data ? "POST" : "GET", url, contentType: "application/json", body: data };
    const answer = respondAsMaster(request, {
      state,
      name: CLUSTER,
      address: machine.address,
      now: machine.now(),
    });
    master.serve(answer);
    const body = withLongIds(String(answer.body ?? ""));
    if (!options.includes("--include")) return body;
    const headers = Object.entries({ ...answer.headers, "Content-Length": body.length }).map((pair) =>
      pair.join(": "),
    );
    return [`HTTP/1.1 ${answer.status} ${STATUS_CODES[answer.status]}`, ...headers, "", body].join("\n");
  }

  /** No command runs in simulated time, so this causes the fault that matches it. */
  private runCommand({ agent, framework }: Task): void {
    const executor = agent.executors.get(framework);
    const command = executor?.known.info.command?.value ?? "";
    const code = command === "true" ? "0" : /exit (\d+)$/.exec(command)?.[1];
    if (this.fault === "unhealthy") executor?.failChecks();
    else if (this.fault === "out-of-memory") executor?.exceedMemory();
    else if (code === "0") executor?.finish();
    else if (code !== undefined) executor?.crash(Number(code));
  }
}

function findObstacle(task: Task): void {
  const [image, [network = "weave"]] = [imageNameOf(task.info), networksOf(task.info)];
  if (image?.includes("absent")) task.obstacle = MESSAGES.imageMissing(image);
  if (network !== "weave") task.obstacle = MESSAGES.unknownNetwork(network);
}

/** Ids are short in simulated time, so that traces are easy to read. */
function withLongIds(text: string): string {
  return text.replace(/\bA(?=\d\b)/g, "M1-S").replace(/\bM(?=\d\b)/g, "00000000-0000-0000-0000-00000000000");
}

class SimulatedExecution extends Execution {
  public output = "";
  private code?: number;
  private readonly process: Process;

  constructor(cluster: Cluster, files: ReadonlyMap<string, string>, args: readonly string[]) {
    super();
    const shell = new Process(new Machine(cluster.world, "client", "10.0.2.1"));
    this.process = new MesosExecute(cluster, shell, { read: (path) => files.get(path) }, args, {
      line: (line) => (this.output += `${withLongIds(line)}\n`),
      ended: (code) => (this.code ??= code),
    });
  }

  public async signal(name: string): Promise<void> {
    // the exit code of `timeout`
    if (name === "ALRM") this.code = 124;
    this.process.kill();
  }

  public async exit(): Promise<number> {
    await this.comesTrue(() => this.code !== undefined);
    if (this.code === undefined) throw new Error(`mesos-execute must exit, got ${this.output}`);
    return this.code;
  }

  protected override async comesTrue(condition: () => boolean): Promise<boolean> {
    const { world } = this.process.machine;
    for (let left = 200; left > 0 && !condition(); left--) await world.run(world.sleep(1));
    return condition();
  }
}
