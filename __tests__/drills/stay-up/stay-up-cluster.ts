import type { Version } from "../../../machines/protocol/requests/deploys";
import * as fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../../simulation/aws/account/eventually";
import {
  type ClusterState,
  knownAgents,
  liveTasks,
  type Task,
} from "../../../simulation/mesos/cluster-state";
import { type Fault, type Faults, planFaults } from "../../../simulation/rehearsal/mesos/faults";
import { installWords } from "../../support/hand-made-tasks";
import type { NodeCluster } from "../../simulation/rehearsal/node-cluster";
import { installLauncher, LAUNCHER } from "../../simulation/rehearsal/shipped-launcher";
import type { RehearsalPlace } from "../harness/rehearsal";
import { copyOf } from "./copy";
import { differences } from "./declared-state";
import { heldOn, journals } from "./held";
import { LiveCopies } from "./live-copies";
import { definitions, END_PIPE, hashOf, type Service, specOf } from "./service";
import { requestCommand, waitCommand } from "../../support/request-command";

/** The number of agents with which each drill begins. */
export const AGENTS = 3;

const MAIN_PID = "systemctl show --property=MainPID --value mesos-launcher.service";

const SANDBOXES = "/var/lib/mesos/agent/frameworks";

/** Short enough that what takes a real cluster minutes takes seconds here, and in the same order. */
const PERIODS = {
  VIEW_SEC: 1,
  TICK_SEC: 1,
  SETTLE_SEC: 6,
  ORPHAN_SEC: 2,
  UNLISTED_SEC: 3,
  MASTER_SEC: 6,
  OFFER_SEC: 2,
  // longer than a view and a launch take, as the shipped one is
  STABLE_SEC: 2,
  STEADY_SEC: 2,
  SUCCESSOR_SEC: 10,
  MOVE_SEC: 30,
  BACKOFF_SEC: 1,
  BACKOFF_MOST_SEC: 4,
  JOBS_TICK_SEC: 0.5,
  GAP_SEC: 1,
  ELECTED_SEC: 1,
  AGAIN_SEC: 2,
  PULL_SEC: 600,
};

/** How long a cluster may take to be as declared once nothing happens to it any more, and how long it then must stay so. */
const CONVERGE_MS = 180_000;
const STAY_MS = 1_500;
const LOOK_MS = 100;

/** Short enough that a kill often comes before the launcher has taken the new framework over. */
const KILL_LOOK_MS = 5;

/** How long a deploy that should succeed waits; long enough for a busy machine. */
const DEPLOY_SEC = 120;

/** How often a deploy asks again if masters are without power, a second apart. */
const LOST_TRIES = 60;

/** What is different in a cluster. */
export interface Changes {
  readonly periods?: Partial<typeof PERIODS>;
  /** How long after an election agents register again, in seconds. */
  readonly reregisterSec?: number;
}

/** How a script that Terraform runs ended. */
export interface Outcome {
  readonly succeeded: boolean;
  /** What it printed, of all hosts. */
  readonly output: string;
  /** Whether its master lost its power, or had none. */
  readonly lost?: boolean;
}

/** A cluster with the shipped launcher on every master, and what is declared on it. */
export class StayUpCluster {
  /** Installs the launcher on all masters. */
  public static async start({ nodes, watchers }: RehearsalPlace, changes: Changes): Promise<StayUpCluster> {
    const cluster = new StayUpCluster(nodes, changes);
    watchers.push((state) => cluster.look(state));
    await Promise.all(nodes.masters.map((address) => cluster.install(address)));
    return cluster;
  }

  /** How many deploys wait for their service. */
  public waiting = 0;
  /** Sees the cluster after every event. */
  public watcher?: (state: ClusterState) => void;
  private copies = new LiveCopies();
  private readonly declared = new Map<string, Service>();
  private readonly informed = new Map<string, readonly string[]>();
  /** All that was ever declared, by the hash of its first copy. */
  private readonly versions = new Map<string, Service>();
  /** The name of every task since the last reset, by its framework. */
  private readonly launched = new Map<string, string>();
  /** How many deploys of a service there are at this moment. */
  private readonly underWay = new Map<string, number>();
  private faults: Faults = {};
  private lastGeneration = 0;
  private names = 0;
  private whenOffered?: () => void;

  private constructor(
    public readonly nodes: NodeCluster,
    private readonly changes: Changes,
  ) {}

  /** Removes all services and faults, and restores the number of agents. */
  public async reset(): Promise<void> {
    const { nodes } = this;
    this.watcher = this.whenOffered = undefined;
    this.plan({});
    for (const name of [...this.declared.keys()])
      expect(await this.remove(name)).toMatchObject({ succeeded: true });
    const agents = () => nodes.running.filter((address) => !nodes.masters.includes(address));
    for (const spare of agents().slice(AGENTS)) await this.drain(spare).then(() => nodes.remove(spare));
    while (agents().length < AGENTS) await nodes.addAgent();
    await eventually(
      () => nodes.state.agents.length === AGENTS && this.differences().length === 0,
      CONVERGE_MS,
    );
    expect([nodes.state.agents.length, this.differences()]).toEqual([AGENTS, []]);
    this.livedOnce();
    this.copies = new LiveCopies();
    this.versions.clear();
    this.launched.clear();
  }

  /** A name that no service of this cluster has had. Events and the count of attempts outlive a service. */
  public unusedName(): string {
    return `web${++this.names}`;
  }

  /** Moments at which a copy lived twice without leave. */
  public get violations(): readonly string[] {
    return this.copies.violations;
  }

  /** Installs the launcher on a master, with the periods of these tests. */
  public async install(address: string): Promise<void> {
    const lines = Object.entries({ ...PERIODS, ...this.changes.periods }).map(
      ([name, seconds]) => `${name}=${seconds}\n`,
    );
    this.nodes.write(address, `${LAUNCHER}/etc/periods`, lines.join(""));
    await installLauncher(this.nodes, address);
  }

  /** Newer than all before, as Terraform takes it from the clock. A roll-back takes the one in between. */
  private nextGeneration(): string {
    const now = Number(new Date().toISOString().replaceAll(/\D/g, "").slice(0, 14));
    this.lastGeneration = Math.max(now, this.lastGeneration + 2);
    return String(this.lastGeneration);
  }

  /** Declares a service and deploys it as its provisioners do: to every master, then the first one waits. */
  public async deploy(declared: Service, timeoutSec = DEPLOY_SEC): Promise<Outcome> {
    const { masters } = this.nodes;
    const unreachable = masters.filter((master) => !this.nodes.running.includes(master));
    if (unreachable.length > 0) return { succeeded: false, output: `${unreachable.join()}: unreachable` };
    return this.change(declared, masters, timeoutSec);
  }

  private async change(declared: Service, masters: readonly string[], timeoutSec: number): Promise<Outcome> {
    const { name } = declared;
    const underWay = (more: number) => this.underWay.set(name, (this.underWay.get(name) ?? 0) + more);
    underWay(1);
    try {
      return await this.changeTo(declared, masters, timeoutSec);
    } finally {
      underWay(-1);
    }
  }

  private async changeTo(
    declared: Service,
    masters: readonly string[],
    timeoutSec: number,
  ): Promise<Outcome> {
    const generation = this.nextGeneration();
    const installed = await this.installTo(masters, declared, generation);
    if (!installed.succeeded) return installed;
    const wait = waitCommand(declared.name, timeoutSec);
    this.waiting += 1;
    const outcome = await this.runOnAny(masters, wait);
    this.waiting -= 1;
    if (!outcome.succeeded) await this.rollBack(masters, declared.name, generation);
    // another deploy of the service may be in the midst of its own
    if (outcome.succeeded && this.underWay.get(declared.name) === 1)
      for (const copy of definitions(declared).keys()) this.copies.forbidOverlap(copy);
    return outcome;
  }

  /** Goes back to the version that a master has kept, if one has. */
  private async rollBack(masters: readonly string[], name: string, generation: string): Promise<void> {
    const asked = masters.map((master) =>
      this.run(master, requestCommand("previous-version", { name, generation: Number(generation) })),
    );
    const previous = (await Promise.all(asked)).find(({ succeeded, output }) => succeeded && output !== "");
    const before = [...this.versions].find(([hash]) => previous?.output.includes(hash))?.[1];
    if (previous === undefined || before === undefined) return;
    this.declare(before, masters);
    const version = JSON.parse(previous.output) as Version;
    const verdict = { kind: "returns", generation: Number(generation), version, others: [] } as const;
    for (const master of masters) {
      // A deploy waits for a master that reboots, and goes on without one that does not return.
      if (!(await eventually(() => this.nodes.running.includes(master), LOST_TRIES * 1_000))) continue;
      await this.runOnAny([master], requestCommand("report-failure", { name, verdict }));
    }
  }

  /** The first half of a deploy: masters are told of it, and nobody waits. */
  public async installTo(
    masters: readonly string[],
    declared: Service,
    generation = this.nextGeneration(),
  ): Promise<Outcome> {
    this.declare(declared, masters);
    const install = `${LAUNCHER}/bin/api ${installWords(specOf(declared), generation)}`;
    for (const master of masters) {
      const installed = await this.run(master, install);
      if (!installed.succeeded) return installed;
    }
    return { succeeded: true, output: "" };
  }

  /** A change that reaches some masters only. */
  public async deployTo(masters: readonly string[], declared: Service): Promise<void> {
    const { succeeded, output } = await this.change(declared, masters, DEPLOY_SEC);
    if (!succeeded) throw new Error(`the deploy of ${declared.name} failed: ${output}`);
  }

  /** A deploy that must succeed. */
  public async mustDeploy(declared: Service): Promise<void> {
    const { succeeded, output } = await this.deploy(declared);
    if (succeeded) return;
    const told = journals(this.nodes, [`${declared.name}-`]);
    throw new Error(`the deploy of ${declared.name} failed: ${output}\n${told}`);
  }

  /** Takes a service out, as its teardown does it: on every master that can be reached. */
  public async remove(name: string): Promise<Outcome> {
    const reached = this.nodes.masters.filter((master) => this.nodes.running.includes(master));
    this.declared.delete(name);
    this.informed.delete(name);
    const outcomes: Outcome[] = [];
    for (const master of reached)
      outcomes.push(await this.run(master, `${LAUNCHER}/bin/stop-service ${name}`));
    return {
      succeeded: outcomes.length > 0 && outcomes.every(({ succeeded }) => succeeded),
      output: outcomes.map(({ output }) => output).join("\n"),
    };
  }

  /** Empties an agent, as Terraform does before its machine goes: every master is asked to. */
  public async drain(agent: string): Promise<void> {
    this.copies.setDraining(`i-${agent}`);
    for (const master of this.nodes.masters) {
      const { succeeded, output } = await this.run(master, `${LAUNCHER}/bin/drain-agent ${agent}`);
      if (!succeeded || output.includes("giving up")) throw new Error(`${agent} is not emptied: ${output}`);
    }
    this.copies.setDraining(undefined);
    expect(knownAgents(this.nodes.state).map(({ address }) => address)).not.toContain(agent);
  }

  /** Says what is to be, before any master knows. */
  private declare(declared: Service, masters: readonly string[]): void {
    const before = this.declared.get(declared.name);
    this.declared.set(declared.name, declared);
    this.informed.set(declared.name, masters);
    this.versions.set(hashOf([...definitions(declared).values()][0] as string), declared);
    const texts = before && definitions(before);
    for (const [copy, text] of definitions(declared)) {
      if (declared.stopFirst) this.copies.forbidOverlap(copy);
      else if ((texts?.get(copy) ?? text) !== text)
        this.copies.allowOverlap(copy, Math.max(1, this.underWay.get(declared.name) ?? 0));
    }
  }

  /** Runs a script of the launcher on all masters side by side, as `sock-shop` does. */
  public async onMasters(script: string): Promise<void> {
    const { masters } = this.nodes;
    await Promise.all(masters.map((master) => this.nodes.mustRun(master, `${LAUNCHER}/bin/${script}`)));
  }

  /** Fails if a service that was stopped is started by anybody, during this or for a while after. */
  public async staysAway(name: string, act: () => Promise<void>): Promise<void> {
    let seen = this.tasksOf(name).length > 0;
    const looking = setInterval(() => (seen ||= this.tasksOf(name).length > 0), LOOK_MS);
    try {
      await act();
      await sleep(2 * STAY_MS);
    } finally {
      clearInterval(looking);
    }
    if (seen) throw new Error(`${name} was started\n${journals(this.nodes, [name])}`);
  }

  /** Runs a launcher's script on the first of some masters that keeps its power until the end. */
  private async runOnAny(masters: readonly string[], script: string): Promise<Outcome> {
    for (let tries = 0; ; tries++) {
      const outcome = await this.run(masters[tries % masters.length] as string, script);
      if (outcome.lost !== true || tries >= LOST_TRIES) return outcome;
      await sleep(1_000);
    }
  }

  /** Runs a launcher's script on a master. */
  private async run(master: string, script: string): Promise<Outcome> {
    try {
      const { machine } = this.nodes.instance(master);
      const { code, stdout, stderr } = await this.nodes.bash(master, script);
      // A command that starts just as the power is cut fails with an exit code, which ssh would never see.
      const lost = code === undefined || (code !== 0 && !machine.running);
      return { succeeded: code === 0, output: `${stdout}${stderr}`, lost };
    } catch (error) {
      // it has lost its power meanwhile
      return { succeeded: false, output: String(error), lost: true };
    }
  }

  /** Plans what goes wrong with services, on all machines that run, in place of what was planned before. */
  public plan(faults: Faults): void {
    this.faults = faults;
    for (const address of this.nodes.running) planFaults(this.nodes.instance(address).machine.root, faults);
  }

  /** Plans what goes wrong with one service: nothing, unless told otherwise. */
  public planFor(name: string, fault?: Fault): void {
    this.plan({ ...this.faults, [name]: fault });
  }

  /** The tasks of a service that live. */
  public tasksOf(name: string): readonly Task[] {
    return liveTasks(this.nodes.state).filter(({ info }) => info.name === name);
  }

  /** How many tasks of a service were launched since the last reset. */
  public launchesOf(name: string): number {
    return [...this.launched.values()].filter((other) => other === name).length;
  }

  /** The first copy of a service, once it runs. */
  public async task(name: string, other?: Task): Promise<Task> {
    const running = () =>
      this.tasksOf(name).find(
        (task) =>
          task.state === "TASK_RUNNING" &&
          copyOf(task) === `${name}-1` &&
          task.framework !== other?.framework,
      );
    if (await eventually(() => running() !== undefined, CONVERGE_MS)) return running() as Task;
    throw new Error(`${name} does not run${other ? " anew" : ""}\n${journals(this.nodes, [name])}`);
  }

  /** Fails unless another task runs in the place of a service's first copy after this. */
  public async replaced(name: string, act: (before: Task) => Promise<void>): Promise<void> {
    const before = await this.task(name);
    await act(before);
    await this.task(name, before);
  }

  /** Fails unless the task of a service's first copy is the same after this. */
  public async kept(name: string, act: () => Promise<void>): Promise<void> {
    const before = await this.task(name);
    await act();
    expect((await this.task(name)).framework).toBe(before.framework);
  }

  /** The task of a service gets sick. */
  public async makeUnhealthy(name: string): Promise<void> {
    this.nodes.cluster.makeUnhealthy((await this.task(name)).info.task_id.value);
  }

  /** Somebody ends a framework by hand. */
  public async teardown(framework: string): Promise<void> {
    const url = `http://${this.nodes.leader}:5050/teardown`;
    await this.nodes.mustRun(
      this.nodes.leader as string,
      `curl --fail --silent --data frameworkId=${framework} ${url}`,
    );
  }

  /**
   * Kills the launcher of the leading master with SIGKILL, and waits until systemd has restarted it.
   *
   * @param unseen happens before, while the process is stopped, so that only the next one can learn of it
   */
  public async killLauncher(unseen?: () => Promise<void>): Promise<void> {
    const leader = this.nodes.leader as string;
    const pid = Number(await this.nodes.mustRun(leader, MAIN_PID));
    expect(pid).toBeGreaterThan(1);
    if (unseen !== undefined) await this.nodes.mustRun(leader, `kill -STOP ${pid}`).then(unseen);
    await this.nodes.mustRun(
      leader,
      `kill -KILL ${pid}; while [[ $(${MAIN_PID}) =~ ^(0|${pid})$ ]]; do sleep 0.2; done`,
    );
  }

  /** Kills the launcher each time that another task of a service is launched, until this ends. Fails if none is. */
  public async killingAtLaunches(name: string, act: () => Promise<void>): Promise<void> {
    const before = this.launchesOf(name);
    let [seen, isOver] = [before, false];
    const killing = async () => {
      while (!isOver || this.launchesOf(name) > seen) {
        await sleep(KILL_LOOK_MS);
        if (this.launchesOf(name) === seen) continue;
        seen = this.launchesOf(name);
        await this.killLauncher();
      }
    };
    await Promise.all([act().finally(() => (isOver = true)), killing()]);
    expect(seen).toBeGreaterThan(before);
  }

  /** Does something once, between the next offer to a framework without a task and its answer. */
  public onNextOffer(act: () => void): void {
    this.whenOffered = act;
  }

  /** Tells a task that runs to end. */
  public async end({ framework, machine, info }: Task, exitCode: number): Promise<void> {
    const sandbox = `${SANDBOXES}/${framework}/executors/${info.task_id.value}/runs/latest`;
    const pipe = this.nodes.onHost(addressOf(machine), `${sandbox}/${END_PIPE}`);
    const isPipe = () => fs.statSync(pipe, { throwIfNoEntry: false })?.isFIFO() === true;
    if (!(await eventually(isPipe, 10_000))) throw new Error(`${info.task_id.value} cannot be told to end`);
    // fails where nobody reads any more, in place of waiting for a reader
    const writable = fs.openSync(pipe, fs.constants.O_WRONLY | fs.constants.O_NONBLOCK);
    fs.writeSync(writable, `${exitCode}\n`);
    fs.closeSync(writable);
  }

  /** Address of the agent that runs a service of one copy. */
  public async agentOf(name: string): Promise<string> {
    return addressOf((await this.task(name)).machine);
  }

  /** In what the cluster is not as declared. */
  public differences(): string[] {
    const { nodes, informed } = this;
    return differences([...this.declared.values()], nodes.state, heldOn(nodes, informed));
  }

  /** Waits until the cluster is as declared and stays so. */
  public async converges(): Promise<void> {
    const deadline = Date.now() + CONVERGE_MS;
    let since = Date.now();
    for (;;) {
      const left = this.differences();
      const now = Date.now();
      if (left.length > 0) since = now;
      if (now - since >= STAY_MS) return;
      if (now >= deadline) throw new Error(this.told(left));
      await sleep(LOOK_MS);
    }
  }

  /** Fails if a copy ever lived twice without leave. */
  public livedOnce(): void {
    if (this.violations.length > 0) throw new Error(this.told(this.violations));
  }

  private told(left: readonly string[]): string {
    const copies = left.flatMap((difference) => /[a-z][a-z0-9]*-\d+(?!\d)/.exec(difference) ?? []);
    const what = left.join("; ") || "it is as declared, but does not stay so";
    return `${what}\n${journals(this.nodes, copies)}`;
  }

  private look(state: ClusterState): void {
    this.copies.look(state);
    for (const { framework, info } of liveTasks(state)) this.launched.set(framework, info.name);
    this.watcher?.(state);
    const { whenOffered } = this;
    const isFor = (framework: string) =>
      state.frameworks.some(({ id, tasks }) => id === framework && tasks.length === 0);
    if (whenOffered === undefined || !state.offers.some((offer) => isFor(offer.framework))) return;
    this.whenOffered = undefined;
    setImmediate(whenOffered);
  }
}

/** Where Terraform leaves a service's definitions on a master. */
export function uploadOf(name: string): string {
  return `/home/ubuntu/.cdktf-mesos/${name}.json`;
}

function addressOf(machine: string): string {
  return machine.replace(/^i-/, "");
}
