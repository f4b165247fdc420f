import type { ParamsOf, RequestName } from "../../../machines/protocol/requests";
import type { Launchers } from "../../../client/cluster/provisioners/deploy/launchers";
import { mastersAmong } from "../support/in-process";
import { runProvisioner, type StepRun } from "../support/launchers";
import { PATHS } from "./host-process";
import { Judge } from "./judge";
import { LauncherMachine } from "./launcher-machine";
import type { Agent } from "./mesos/agent";
import { Cluster } from "./mesos/cluster";
import { Operator } from "./operator";
import { AGENTS } from "./workload";
import { EPOCH, World } from "./world/world";

/** A cluster for a single sequence of faults. */
export class Story {
  public readonly world: World;
  public readonly judge: Judge;
  public readonly cluster: Cluster;
  public readonly masters: LauncherMachine[];
  public readonly operator: Operator;

  private constructor(masters: number, seed: number) {
    this.world = new World(seed);
    this.judge = new Judge(this.world);
    this.cluster = new Cluster(this.world, masters, this.judge);
    this.masters = this.cluster.machines.map((machine) => new LauncherMachine(this.cluster, machine));
    this.operator = new Operator(this.cluster, this.masters, this.judge);
  }

  public static async play(steps: (story: Story) => Promise<void>, masters = 1, seed = 1): Promise<void> {
    const story = new Story(masters, seed);
    for (const resources of AGENTS) story.cluster.addAgent(resources);
    await story.world.run(story.world.sleep(20).then(() => steps(story)));
    expect(story.world.violation).toBeUndefined();
  }

  /** Sends a request to all masters at once. */
  public askAll<Name extends RequestName>(request: Name, params: ParamsOf<Name>) {
    return Promise.all(this.masters.map((master) => master.request(request, params)));
  }

  /** The master that was elected last. */
  public get master(): LauncherMachine {
    return this.masters.find(({ machine }) => machine === this.cluster.elected?.machine) as LauncherMachine;
  }

  /** The tasks that have processes, like `web-1:good-0`. */
  public get running(): string[] {
    const tasks = this.cluster.agents.flatMap(({ executors }) =>
      [...executors.values()].map(({ task }) => task),
    );
    return tasks
      .flatMap(({ id, version, hasProcesses }) => (hasProcesses ? `${id.replica}:${version}` : []))
      .sort();
  }

  /** Runs the code of a provisioner's step against all masters. */
  public runProvisioner(step: (launchers: Launchers) => Promise<unknown>): Promise<StepRun> {
    const { world } = this;
    const time = { now: () => EPOCH + world.time, sleep: (seconds: number) => world.sleep(seconds) };
    return runProvisioner(mastersAmong(Object.fromEntries(this.masters.entries())), time, step);
  }

  /** Cuts the power of masters for half a minute, and gives them as long to come back. */
  public async reboot(...masters: LauncherMachine[]): Promise<void> {
    for (const master of masters) master.losePower();
    await this.world.sleep(30);
    for (const master of masters) master.boot();
    await this.world.sleep(30);
  }

  /** Puts a machine without services and jobs in the place of a master. */
  public replace(master: LauncherMachine): Promise<void> {
    const { disk } = master;
    for (const folder of [PATHS.tasks, PATHS.jobs, `${PATHS.root}/releases`]) {
      if (!disk.exists(folder)) continue;
      for (const file of disk.list(folder)) disk.remove(`${folder}/${file}`);
      disk.sync(folder);
    }
    return this.reboot(master);
  }

  public agentOf(replica: string): Agent {
    const runsIt = ({ executors }: Agent) =>
      [...executors.values()].some(({ task }) => task.id.replica === replica);
    return this.cluster.agents.find(runsIt) as Agent;
  }
}
