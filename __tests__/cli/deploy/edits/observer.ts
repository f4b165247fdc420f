/** Watches what really happens on a simulated cluster. It knows nothing of programs and plans. */
import { jobFile, jobNames } from "../../../../machines/launcher/jobs/job-files";
import { readDefinition, readServices } from "../../../../machines/launcher/model/declared";
import { imageOf, parseJson, type TaskInfo } from "../../../../machines/runtime/model/definition";
import { readPolicy } from "../../../../machines/launcher/protection/policies";
import { PATHS } from "../../../launcher/simulation/host-process";
import type { LauncherMachine } from "../../../launcher/simulation/launcher-machine";
import type { Task, Witness } from "../../../launcher/simulation/mesos/task";

/** The cluster at one time. */
export interface Snapshot {
  /** The tasks that serve. */
  readonly tasks: readonly Task[];
  /** The images of the jobs, by their names. */
  readonly jobs: ReadonlyMap<string, string | undefined>;
  /** Of all services and jobs that a master has. */
  readonly protections: ReadonlyMap<string, string>;
  readonly folders: ReadonlySet<string>;
}

/** The changes between two snapshots. */
export interface Events {
  /** For each service that has begun to serve when none of its tasks did: the services that served at that time. */
  readonly returns: Map<string, ReadonlySet<string>>;
  /** The jobs that have run. */
  readonly runs: Set<string>;
}

export class Observer implements Witness {
  public events: Events = { returns: new Map(), runs: new Set() };
  private readonly tasks: Task[] = [];

  public launched(task: Task): void {
    this.tasks.push(task);
  }

  public begins({ isRun, id }: Task): void {
    if (isRun) this.events.runs.add(id.service);
  }

  public serves(task: Task): void {
    const serving = new Set(
      this.tasks.filter((one) => one.serves && one !== task).map(({ id }) => id.service),
    );
    if (!serving.has(task.id.service)) this.events.returns.set(task.id.service, serving);
  }

  public removes(): void {
    // A snapshot shows which tasks have ended.
  }

  /** Whether a task is starting or ending, or one that can run has yet to start. */
  public isBusy({ disk: files }: LauncherMachine): boolean {
    const host = { files, paths: PATHS };
    const wanted = [...readServices(host).values()].flatMap((one) => (one.isStopped ? [] : one.wanted));
    const serving = new Set(this.tasks.filter(({ serves }) => serves).map(({ id }) => id.replica));
    const isLacking = ({ id, replica }: (typeof wanted)[number]) =>
      !serving.has(replica) && !imageOf(readDefinition(host, id))?.includes(":missing");
    const isChanging = ({ agent, framework, serves, version }: Task) =>
      agent.executors.has(framework) && !serves && !version.startsWith("missing");
    return this.tasks.some(isChanging) || wanted.some(isLacking);
  }

  /** Also begins new events. */
  public snapshot({ disk: files }: LauncherMachine, folders: ReadonlySet<string>): Snapshot {
    const host = { files, paths: PATHS };
    const imageOfJob = (name: string) =>
      imageOf(parseJson<TaskInfo>(files.read(jobFile(host, name, "json"))));
    const names = [...readServices(host).keys(), ...jobNames(host)];
    this.events = { returns: new Map(), runs: new Set() };
    return {
      tasks: this.tasks.filter(({ serves }) => serves),
      jobs: new Map(jobNames(host).map((name) => [name, imageOfJob(name)])),
      protections: new Map(names.map((name) => [name, readPolicy(host, name)?.mode ?? "off"])),
      folders: new Set(folders),
    };
  }
}
