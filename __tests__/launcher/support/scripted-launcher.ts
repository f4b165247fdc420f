import type {
  Launcher,
  LaunchRequest,
  LaunchResult,
  RunResult,
} from "../../../machines/launcher/daemon/controller";
import { VolumeClaims } from "../../../machines/launcher/daemon/volume-claims";
import type { TaskInfo } from "../../../machines/runtime/model/definition";
import { parseTaskId, type TaskId } from "../../../machines/runtime/model/ids";
import type { Executor } from "../../../machines/runtime/model/mesos-json";
import { type Leader, type View, viewOf } from "../../../machines/runtime/model/view";
import { agentJson, masterState } from "./mesos-state";
import { TestHost } from "./test-host";

/** The volume that the agent `A-1` has. */
export const VOLUME = "volume-site@a";

/** A launcher without parts, for tests of a single start. A test sets what `mesos-execute` and the agent answer. */
export class ScriptedLauncher implements Launcher {
  public readonly host = new TestHost();
  public readonly claims: VolumeClaims = new VolumeClaims(this);
  public readonly services = new Map();
  public readonly leads = true;
  public readonly leader: Leader;
  public view: View;
  /** The tasks that were passed to `mesos-execute`, also those that fill volumes. */
  public readonly requests: LaunchRequest[] = [];
  public readonly hindrances: string[] = [];
  public readonly reloaded: string[] = [];
  /** The executors on `A-1`. */
  public executors: Executor[] = [];
  public onLaunch: (request: LaunchRequest) => LaunchResult = () => ({
    kind: "submitted",
    framework: "F1",
    agent: "A-1",
  });
  public onFill: (request: LaunchRequest) => RunResult = (request) => filled(request);

  constructor() {
    this.host.state = masterState([], {
      slaves: [agentJson(1, { resources: { cpus: 2, mem: 2048, [VOLUME]: 1 } })],
    });
    this.host.mesos.agentState = async () => ({
      id: "A-1",
      frameworks: [{ id: "F", executors: this.executors }],
    });
    this.view = viewOf(this.host.state, 0);
    this.leader = this.view.leader as Leader;
  }

  public get launched(): string[] {
    return this.requests.map(({ task }) => task.id);
  }

  public async refresh(): Promise<View> {
    return (this.view = viewOf(this.host.state, this.host.clock.now()));
  }

  public async launch(request: LaunchRequest): Promise<LaunchResult> {
    this.requests.push(request);
    return this.onLaunch(request);
  }

  public async runToEnd(request: LaunchRequest): Promise<RunResult> {
    this.requests.push(request);
    return this.onFill(request);
  }

  /** Begins a start of another task with the volume, which never ends. */
  public claim(id: string): void {
    void this.claims.during(
      parseTaskId(id) as TaskId,
      new Map([[VOLUME, []]]),
      () => new Promise<never>(() => undefined),
    );
  }

  public hinder = (_: TaskId, why: string): void => void this.hindrances.push(why);
  public reload = (name: string): void => void this.reloaded.push(name);
  public wake = (): void => undefined;
  public note = (): void => undefined;
  public end = (): void => undefined;
}

/** The end of a task that fills volumes. Its framework is `F0`. */
export function filled({ task }: LaunchRequest, state = "TASK_FINISHED", message?: string): RunResult {
  return { kind: "finished", update: { ...task, framework: "F0", state, message } };
}

/** The fields of a definition that writes to the volume. */
export const WITH_VOLUME: Partial<TaskInfo> = {
  resources: [{ name: VOLUME, type: "SCALAR", scalar: { value: 1 } }],
  container: {
    type: "MESOS",
    volumes: [{ container_path: "/data", host_path: "/volumes/site/data", mode: "RW" }],
  },
};
