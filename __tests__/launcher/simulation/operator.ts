import { generationAt } from "../../../machines/protocol/generation";
import type { ScaleCheck } from "../../../machines/protocol/requests/by-hand";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import { mastersAmong } from "../support/in-process";
import type { Judge } from "./judge";
import { type LauncherMachine, type Outcome, UNREACHED } from "./launcher-machine";
import type { Agent } from "./mesos/agent";
import type { Cluster } from "./mesos/cluster";
import { amendmentsOf, type JobSpec, jobUpload, type ServiceSpec, serviceUpload } from "./workload";
import { EPOCH, type World } from "./world/world";

const START_TIMEOUT_SEC = 45;
const DONE: Outcome = { code: 0, stdout: "", stderr: "" };

/** Calls the commands of the masters as Terraform's provisioners do. */
export class Operator {
  /** The chance that a call does not reach a master, or is killed on the way. */
  public clumsiness = 0;
  /** The services whose removal has succeeded on all masters. */
  public readonly removed = new Set<string>();
  private readonly world: World;
  private lastDeploy = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly masters: readonly LauncherMachine[],
    private readonly judge: Judge,
  ) {
    this.world = cluster.world;
  }

  /** Installs a service, waits for it, and brings the leader's verdict on a failure to all masters. */
  public async deploy(
    spec: ServiceSpec,
    isInterrupted: boolean,
    limitSec = START_TIMEOUT_SEC,
    options: readonly string[] = [],
  ): Promise<void> {
    const [{ name }, generation] = [spec, this.nextGeneration()];
    await this.install(spec, generation, [`--limit=${limitSec}`, ...options]);
    if (isInterrupted) return;
    const masters = mastersAmong(Object.fromEntries(this.leaderFirst().entries()));
    const wait = { name, limitSec, generation: Number(generation) };
    const { verdict } = await masters.any("await-update", wait).catch(() => ({ verdict: undefined }));
    if (verdict?.kind !== "returns") return;
    const kept = verdict.version ? [] : await masters.each("previous-version", wait);
    const version = verdict.version ?? kept.find(({ result }) => result)?.result;
    if (version !== undefined)
      await this.onAll((master) =>
        master.on("master", "report-failure", { name, verdict: { ...verdict, version } }).then(
          () => DONE,
          () => UNREACHED,
        ),
      );
  }

  public install(
    spec: ServiceSpec,
    generation = this.nextGeneration(),
    more: readonly string[] = [],
  ): Promise<Outcome[]> {
    this.world.note("operator", `deploys ${spec.replicas} of ${spec.name}:${spec.version} as ${generation}`);
    this.judge.declare(spec);
    this.removed.delete(spec.name);
    return this.upload("install-service", spec.name, serviceUpload(spec), generation, ...more);
  }

  /** Does what the command `scale` does, apart from its wait. */
  public async scale(name: string, replicas: number): Promise<void> {
    const numbers = { [name]: replicas };
    const checks: ScaleCheck[] = [];
    const outcomes = await this.onAll(async (master) => {
      const outcome = await master.request("check-scale", { numbers });
      if (outcome.result !== undefined) checks.push(outcome.result);
      return outcome;
    });
    if (
      outcomes.some(({ code }) => code === 1) ||
      checks.length === 0 ||
      checks.some(({ obstacles }) => obstacles.length > 0)
    )
      return;
    const time = Math.max(...checks.map((check) => check.time));
    this.lastDeploy = Math.max(this.lastDeploy, time);
    this.judge.allowFewer(name, replicas);
    await this.onAll((master) => master.request("scale", { numbers, time }));
  }

  /** Tells the masters which services and jobs share a volume. */
  public async amend(specs: readonly (ServiceSpec | JobSpec)[]): Promise<Outcome[]> {
    const [path, text] = ["/home/admin/amendments", amendmentsOf(specs)];
    if (text === "") return [];
    return this.onAll((master) => {
      master.disk.put(path, text);
      return master.run("amend-services", [path]);
    });
  }

  public async remove(name: string): Promise<Outcome[]> {
    this.judge.undeclare(name);
    const outcomes = await this.onAll((master) => master.run("stop-service", [name]));
    if (outcomes.every(({ code }) => code === 0)) this.removed.add(name);
    return outcomes;
  }

  public installJob(spec: JobSpec, generation = this.nextGeneration()): Promise<Outcome[]> {
    this.judge.jobs.set(spec.name, spec);
    return this.upload("install-job", spec.name, jobUpload(spec), generation);
  }

  public async runJob(job: string): Promise<void> {
    const { code, stdout } = await this.onLeader("run-job", [job]);
    if (code !== 0) return;
    this.judge.asked.set(job, Math.max(Number(stdout), this.judge.asked.get(job) ?? 0));
    await this.repeatAsk(job);
  }

  /** Lets all masters know of the last run that was asked for. */
  public async repeatAsk(job: string): Promise<Outcome[]> {
    const time = this.judge.asked.get(job);
    return time === undefined ? [] : this.onAll((master) => master.run("run-job", [job, String(time)]));
  }

  /** Drains an agent and destroys it. A new machine gets its volumes. */
  public async replace(agent: Agent): Promise<void> {
    const { agents } = this.cluster;
    await this.insist("drain-agent", agent);
    this.world.note("operator", `replaces ${agent.id}`);
    agent.switchOff();
    agents.splice(agents.indexOf(agent), 1);
    this.cluster.addAgent(agent.resources);
  }

  /** Moves the tasks of an agent as before its reboot, and waits until it gets tasks again, also if the command is killed. */
  public async relieve(agent: Agent): Promise<void> {
    await this.onLeader("relieve-agent", [agent.machine.address]);
    while (this.cluster.registry.entries.get(agent.id)?.deactivated) await this.world.sleep(3);
  }

  private async insist(command: string, { machine }: Agent): Promise<void> {
    do await this.world.sleep(3);
    while ((await this.onLeader(command, [machine.address])).code !== 0);
  }

  /** Two seconds apart, as a roll-back takes the generation after that of its deploy. */
  public nextGeneration(): string {
    this.lastDeploy = Math.max(this.lastDeploy + 2, Math.floor(EPOCH + this.world.time));
    return String(generationAt(this.lastDeploy));
  }

  private upload(command: string, name: string, spec: TaskSpec, ...args: string[]): Promise<Outcome[]> {
    const path = `/home/admin/${name}.json`;
    return this.onAll((master) => {
      master.disk.put(path, JSON.stringify(spec));
      return master.run(command, [name, path, ...args]);
    });
  }

  public onAll(call: (master: LauncherMachine) => Promise<Outcome>): Promise<Outcome[]> {
    const { random } = this.world;
    const calls = this.masters.map(async (master) => {
      await this.world.sleep(random.period(0.1, 3));
      if (random.chance(this.clumsiness)) return UNREACHED;
      const outcome = call(master);
      if (random.chance(this.clumsiness)) master.killCommandAfter(Math.floor(random.between(0, 10)));
      return outcome;
    });
    return Promise.all(calls);
  }

  private leaderFirst(): LauncherMachine[] {
    const leads = ({ machine }: LauncherMachine): number => Number(machine === this.cluster.elected?.machine);
    return [...this.masters].sort((a, b) => leads(b) - leads(a));
  }

  /** Asks the leading master, and the others if that is not reached. */
  private async onLeader(command: string, args: readonly string[]): Promise<Outcome> {
    for (const master of this.leaderFirst()) {
      const outcome = await master.run(command, args);
      if (outcome.code !== UNREACHED.code) return outcome;
    }
    return UNREACHED;
  }
}
