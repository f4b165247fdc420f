import type {
  Launcher,
  LaunchRequest,
  LaunchResult,
  RunResult,
} from "../../../machines/launcher/daemon/controller";
import { VolumeClaims } from "../../../machines/launcher/daemon/volume-claims";
import { JobController } from "../../../machines/launcher/jobs/controller";
import { parseRuns } from "../../../machines/launcher/jobs/runs";
import { leads } from "../../../machines/launcher/model/declared";
import { LABELS, type TaskInfo } from "../../../machines/runtime/model/definition";
import type { MasterState, StatusV1, TaskV1 } from "../../../machines/runtime/model/mesos-json";
import { type Task, type View, viewOf } from "../../../machines/runtime/model/view";
import {
  agentJson,
  definitionOf,
  frameworkJson,
  masterState,
  taskJson,
  jobRecord,
} from "../support/mesos-state";
import { simpleCalendar } from "../support/simple-calendar";
import { TestHost } from "../support/test-host";

/** A run on `A-1`. A test changes who knows it. */
export interface FakeRun {
  readonly id: string;
  readonly framework: string;
  readonly statuses: StatusV1[];
  atLeader: "tasks" | "completed_tasks" | undefined;
  atAgent: "launched_tasks" | "completed_tasks" | undefined;
  isConnected: boolean;
}

/** A master with two agents, whose launcher has only the part for jobs. The clock begins at 03:00:00 on 2026-12-24. */
export class JobCluster {
  public readonly host = new TestHost();
  public readonly runs: FakeRun[] = [];
  /** The tasks that were submitted. */
  public readonly started: string[] = [];
  public readonly askedAgents: string[] = [];
  public readonly silentAgents = new Set<string>();
  public master: Partial<MasterState> | undefined = { slaves: [agentJson(1), agentJson(2)] };
  public launcher = new FakeLauncher(this);

  /** Takes the place of `mesos-execute`. */
  public execute = async ({ task }: LaunchRequest): Promise<LaunchResult> => {
    const { framework } = this.submit(task.id);
    return { kind: "submitted", framework, agent: "A-1" };
  };

  constructor() {
    const { mesos, processes } = this.host;
    processes.run = async (_, args) => simpleCalendar(args);
    mesos.tasks = async () => this.master && this.tasksBy("atLeader");
    mesos.agentTasks = async (endpoint) => {
      this.askedAgents.push(endpoint);
      if (this.silentAgents.has(endpoint)) return undefined;
      return endpoint === "10.0.1.1:5051" ? this.tasksBy("atAgent") : {};
    };
  }

  /** @param settings as for `jobSettings` */
  public install(name: string, settings = "1 100 600 UTC", more: Partial<TaskInfo> = {}): void {
    const { files, paths, clock } = this.host;
    files.put(
      `${paths.jobs}/${name}.json`,
      JSON.stringify(definitionOf(name, { [LABELS.job]: settings }, more)),
    );
    files.put(`${paths.jobs}/${name}.job`, jobRecord("h1", Math.floor(clock.now()), settings));
    this.launcher.reload(name);
  }

  public ask(name: string, time: number): void {
    this.host.files.put(`${this.host.paths.jobs}/${name}.asked`, `${time}\n`);
    this.launcher.reload(name);
  }

  public submit(id: string): FakeRun {
    const framework = `F-${this.runs.length}`;
    const run: FakeRun = {
      id,
      framework,
      statuses: [],
      atLeader: "tasks",
      atAgent: "launched_tasks",
      isConnected: true,
    };
    this.runs.push(run);
    this.started.push(id);
    return run;
  }

  public get last(): FakeRun {
    return this.runs[this.runs.length - 1] as FakeRun;
  }

  /** Gives the last run a status, and returns it. */
  public report(state: string, more: Partial<StatusV1> = {}): FakeRun {
    const run = this.last;
    const status = {
      task_id: { value: run.id },
      timestamp: this.host.clock.now(),
      source: "SOURCE_EXECUTOR",
    };
    run.statuses.push({ ...status, state: `TASK_${state}`, ...more });
    if (state !== "RUNNING") [run.atLeader, run.atAgent] = ["completed_tasks", "completed_tasks"];
    return run;
  }

  /** A new leader knows only the tasks that run. */
  public elect(address: string, more: Partial<MasterState> = {}): void {
    const elected = { id: `M-${this.host.clock.now()}`, elected_time: this.host.clock.now() };
    this.master = { ...this.master, ...elected, leader: `master@${address}:5050`, ...more };
    for (const run of this.runs) if (run.atLeader !== "tasks") run.atLeader = undefined;
  }

  public restartLauncher(): void {
    this.launcher.isDead = true;
    this.launcher = new FakeLauncher(this);
  }

  public pass(seconds: number): Promise<void> {
    return this.host.clock.pass(seconds);
  }

  /** The states in the record of a job, the newest first. */
  public states(name: string): string[] {
    return parseRuns(this.host.files.read(`${this.host.paths.jobs}/${name}.runs`)).map(({ state }) =>
      state.slice(5),
    );
  }

  public status(file: string): string | undefined {
    return this.host.files.read(`${this.host.paths.run}/jobs/${file}`);
  }

  public state(): MasterState | undefined {
    const frameworks = this.runs
      .filter(({ atLeader }) => atLeader === "tasks")
      .map((run) =>
        frameworkJson(run.framework, taskJson(run.id, { state: stateOf(run) }), {
          connected: run.isConnected,
        }),
      );
    return this.master && masterState(frameworks, this.master);
  }

  private tasksBy(place: "atLeader" | "atAgent"): Record<string, TaskV1[]> {
    const labels = [LABELS.job, LABELS.definition].map((key) => ({ key, value: "h1" }));
    const lists: Record<string, TaskV1[]> = {};
    for (const run of this.runs) {
      const ids = {
        task_id: { value: run.id },
        framework_id: { value: run.framework },
        agent_id: { value: "A-1" },
      };
      const list = run[place];
      if (list !== undefined)
        (lists[list] ??= []).push({
          ...ids,
          state: stateOf(run),
          statuses: run.statuses,
          labels: { labels },
        });
    }
    return lists;
  }
}

function stateOf({ statuses }: FakeRun): string {
  return statuses.at(-1)?.state ?? "TASK_STAGING";
}

class FakeLauncher implements Launcher {
  public readonly claims: VolumeClaims = new VolumeClaims(this);
  public readonly host: TestHost;
  public readonly services = new Map();
  public readonly controller: JobController;
  public readonly ended = new Set<string>();
  public readonly hindrances: string[] = [];
  public view: View = viewOf(undefined, 0);
  public hasLeftovers = false;
  public isDead = false;
  /** How long a request waits for its turn. */
  public queueSec = 0;
  public runToEnd: Launcher["runToEnd"] = async (): Promise<RunResult> => ({ kind: "late" });
  private cancelStep?: () => void;

  constructor(private readonly cluster: JobCluster) {
    this.host = cluster.host;
    this.controller = new JobController(this);
    this.controller.reload?.();
    const watch = (): void => {
      void this.refresh();
      if (!this.isDead) this.host.clock.after(this.host.periods.VIEW_SEC, watch);
    };
    this.host.clock.after(0.5, watch);
  }

  public get leads(): boolean {
    return !this.isDead && !this.hasLeftovers && leads(this.host, this.view);
  }

  public async refresh(): Promise<View> {
    this.view = viewOf(this.cluster.state(), this.host.clock.now());
    this.wake();
    return this.view;
  }

  public note(): void {
    throw new Error("jobs note no events");
  }

  public wake(seconds = 0): void {
    this.cancelStep?.();
    this.cancelStep = this.host.clock.after(seconds, () => {
      const reconcileSec = this.isDead ? undefined : this.controller.reconcile()?.reconcileSec;
      if (reconcileSec !== undefined) this.wake(reconcileSec);
    });
  }

  public reload(name: string): void {
    this.controller.reload?.(name);
    this.wake();
  }

  public async launch(request: LaunchRequest): Promise<LaunchResult> {
    await this.host.clock.sleep(this.queueSec);
    return request.isStillWanted() ? this.cluster.execute(request) : { kind: "cancelled" };
  }

  public end({ id }: Task): void {
    this.ended.add(id);
  }

  public hinder(_: unknown, why: string): void {
    this.hindrances.push(why);
  }
}
