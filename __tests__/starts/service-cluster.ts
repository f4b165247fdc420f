import { type ClusterState, liveTasks, type Task } from "../../simulation/mesos/cluster-state";
import { taskFromFlags } from "../../simulation/mesos/task-info";
import { installWords, shellTask } from "../support/hand-made-tasks";
import { NodeCluster } from "../simulation/rehearsal/node-cluster";
import { installLauncher, LAUNCHER } from "../simulation/rehearsal/shipped-launcher";

/** About what it is between a real master and mesos-execute: long enough that starts overlap. */
const MESSAGE_DELAY_SEC = 0.05;

const GENERATION = "20260101000000";

const AGENT_RESOURCES = "cpus:2;mem:6144;ports:[80-80,31000-32000]";

/** One master with the shipped launcher, and three agents of two cpus each: machines of a rehearsal, without Terraform. */
export class ServiceCluster {
  /** @param seed decides in which order agents are offered */
  public static async boot(seed: number): Promise<ServiceCluster> {
    const cluster = new ServiceCluster(seed);
    try {
      await cluster.nodes.boot();
      await installLauncher(cluster.nodes, cluster.master);
      return cluster;
    } catch (error) {
      await cluster.close();
      throw error;
    }
  }

  private readonly nodes: NodeCluster;
  private state?: ClusterState;
  private copies = 0;

  private constructor(seed: number) {
    this.nodes = new NodeCluster({
      masters: 1,
      agents: 3,
      resources: AGENT_RESOURCES,
      seed,
      messageDelaySec: MESSAGE_DELAY_SEC,
      watch: (state) => this.look(state),
    });
  }

  /** Names of the services that run now, in order. */
  public get running(): string[] {
    const tasks = liveTasks(this.state ?? { frameworks: [] });
    return idsOf(tasks.filter(({ state }) => state === "TASK_RUNNING")).map((id) =>
      id.replace(`-1-${GENERATION}`, ""),
    );
  }

  /** How many look for an offer no more although they have no task: they wait for ever. */
  public get starving(): number {
    const all = this.state?.frameworks ?? [];
    return all.filter(({ suppressed, tasks }) => suppressed && tasks.length === 0).length;
  }

  /** The most tasks of one id that lived at any moment. */
  public get mostCopies(): number {
    return this.copies;
  }

  /** Installs the services side by side. */
  public async start(services: readonly string[], cpus: number): Promise<void> {
    const installs = services.map((service) => {
      const spec = shellTask(service, "exec sleep infinity", { cpus, replicas: 1 });
      return this.nodes.mustRun(this.master, `${LAUNCHER}/bin/api ${installWords(spec, GENERATION)}`);
    });
    await Promise.all(installs);
  }

  /** Runs a task of each service past the launcher, side by side, until `end` settles. */
  public async startByHand(services: readonly string[], cpus: number, end: Promise<unknown>): Promise<void> {
    const { machine } = this.nodes.instance(this.master);
    const executes = services.map((service) => {
      const file = this.upload(service, `${service}-1-${GENERATION}`, cpus);
      return machine.start(["mesos-execute", `--master=${this.master}:5050`, `--task=file://${file}`]);
    });
    await end;
    await Promise.all(executes.map((execute) => execute.end(0)));
  }

  /** Takes the power away from all machines, and removes them. */
  public close(): Promise<void> {
    return this.nodes.close();
  }

  private get master(): string {
    return this.nodes.masters[0] as string;
  }

  private upload(service: string, id: string, cpus: number): string {
    const file = `/home/ubuntu/.cdktf-mesos/${id}.json`;
    this.nodes.write(this.master, file, definition(service, id, cpus));
    return file;
  }

  private look(state: ClusterState): void {
    this.state = state;
    const ids = idsOf(liveTasks(state));
    for (const id of ids) this.copies = Math.max(this.copies, ids.filter((other) => other === id).length);
  }
}

function definition(service: string, id: string, cpus: number): string {
  const resources = `cpus:${cpus};mem:32`;
  const info = taskFromFlags({
    name: service,
    shell: true,
    command: "exec sleep infinity",
    env: {},
    resources,
  });
  return JSON.stringify({ ...info, task_id: { value: id } });
}

function idsOf(tasks: readonly Task[]): string[] {
  return tasks.map(({ info }) => info.task_id.value).sort();
}
