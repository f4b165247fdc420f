import { hostOf } from "../../../../machines/runtime/model/mesos-json";
import type * as model from "../../../../simulation/mesos/cluster-state";
import { Machine } from "../world/machine";
import type { World } from "../world/world";
import { Agent } from "./agent";
import { Master } from "./master";
import type { Task, Witness } from "./task";

/** ZooKeeper's session timeout. */
const SESSION_SEC = 10;

/** The machines of Mesos, with what ZooKeeper and the masters' replicated log do for them. */
export class Cluster {
  /** The CPUs that the serving tasks use together, in equal parts. */
  public load = 0;
  public readonly machines: readonly Machine[];
  public readonly agents: Agent[] = [];
  /** All that outlasts a leader. */
  public readonly registry = {
    admitted: [] as readonly model.Agent[],
    /** By their ids, and also those that were given up. */
    entries: new Map<string, model.Agent>(),
    gone: new Set<string>(),
  };
  /** All tasks that were launched, by their frameworks. */
  public readonly tasks = new Map<string, Task>();
  /** Reads the file of completions that each master serves. */
  public readonly completions = new Map<Machine | undefined, () => string | undefined>();
  /** The master that was elected last. It may be dead. */
  public elected?: Master;
  /** The masters that consider themselves the leader. */
  private leaders: Master[] = [];
  private vacantSec = SESSION_SEC;
  private terms = 0;
  private agentCount = 0;

  constructor(
    public readonly world: World,
    masters: number,
    public readonly witness: Witness,
  ) {
    this.machines = Array.from(
      { length: masters },
      (_, at) => new Machine(world, `master-${at + 1}`, `10.0.0.${at + 1}`),
    );
    world.after(0, () => this.tick());
  }

  /** Whether a master leads, and all agents have registered with it. */
  public get isWhole(): boolean {
    const { elected, agents } = this;
    return elected?.isAlive === true && agents.every((agent) => elected.links.has(agent.id));
  }

  public addAgent(resources: Agent["resources"]): Agent {
    const number = ++this.agentCount;
    const machine = new Machine(this.world, `agent-${number}`, `10.0.1.${number}`);
    const agent = new Agent(`A${number}`, machine, resources, this.witness);
    this.agents.push(agent);
    return agent;
  }

  public machineAt(endpoint: string): Machine | undefined {
    const address = hostOf(endpoint);
    return this.machines.find((machine) => machine.address === address);
  }

  public agentAt(endpoint: string): Agent | undefined {
    const address = hostOf(endpoint);
    return this.agents.find(({ machine }) => machine.address === address);
  }

  public leaderOn(machine: Machine | undefined): Master | undefined {
    return this.leaders.find((master) => master.machine === machine && master.isAlive);
  }

  /** Writes a change of a master's agents to the registry. Returns false if that is needed, and the master cannot do it. */
  public store(master: Master, before: readonly model.Agent[], after: readonly model.Agent[]): boolean {
    const entry = ({ id, deactivated, draining }: model.Agent) => JSON.stringify([id, deactivated, draining]);
    if (master !== this.elected || !this.hasMajority(master.machine))
      return before.map(entry).sort().join() === after.map(entry).sort().join();
    this.registry.admitted = after;
    for (const agent of after) this.registry.entries.set(agent.id, agent);
    return true;
  }

  public hasMajority(machine: Machine): boolean {
    return 2 * this.machines.filter((other) => machine.reaches(other)).length > this.machines.length;
  }

  private tick(): void {
    const { elected, world } = this;
    world.after(1, () => this.tick());
    this.leaders = this.leaders.filter((master) => master.isAlive);
    for (const master of this.leaders) if (master.machine.isAwake) master.tick();
    if (elected?.isAlive && this.hasMajority(elected.machine) && this.vacantSec < SESSION_SEC) {
      this.vacantSec = 0;
      for (const agent of this.agents) agent.follow(elected);
    } else if (++this.vacantSec >= SESSION_SEC) {
      // A leader ends itself when it notices that its session has expired. Until then, there are two.
      if (this.vacantSec === SESSION_SEC && elected) this.depose(elected);
      this.elect();
    }
  }

  private depose({ process, id }: Master): void {
    const { world } = this;
    const end = (): void => {
      world.note(id, "notices that it no longer leads, and exits");
      process.kill();
    };
    process.after(0, () => process.after(world.random.period(0.1, 30), end));
  }

  private elect(): void {
    const candidates = this.machines.filter(
      (one) => this.hasMajority(one) && this.leaderOn(one) === undefined,
    );
    if (candidates.length === 0) return;
    this.elected = new Master(`M${++this.terms}`, this.world.random.pick(candidates), this);
    this.leaders.push(this.elected);
    this.world.stir();
    this.vacantSec = 0;
    this.world.note(this.elected.id, `is elected on ${this.elected.machine.name}`);
  }
}
