import { ChildProcess, spawn } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { attempt } from "../../../../../lib/contracts/attempt";
import { eventually } from "../../../../aws/account/eventually";
import { childrenOf, isRunning } from "../../../../aws/account/process-family";
import type { Outcome } from "../../../../mesos/status-update";
import { containerCommand } from "../../../../mesos/task/container-command";
import type { CheckResult } from "../../../../mesos/task/health-log";
import { probeHealth } from "../../../../mesos/task/health-probe";
import { outcomeOf } from "../../../../mesos/task/launch-info";
import type { TaskProcess } from "../../../../mesos/task/task-run";
import type { HealthCheck, TaskInfo } from "../../../../mesos/task-info";
import { checkEntrance, hasForked } from "../../../../rehearsal/mesos/check-entrance";
import type { ExecutorSettings } from "./settings";

/** The processes of a task, in namespaces of their own. */
export class ContainerProcess implements TaskProcess {
  public readonly ended: Promise<Outcome>;
  private readonly child: ChildProcess;
  private readonly hasOwnPids: boolean;

  constructor(settings: ExecutorSettings, files: string) {
    const { sandbox, cgroup, isolators, launcherDir } = settings;
    this.hasOwnPids = isolators.includes("namespaces/pid");
    const { argv, env } = containerCommand(
      { ...settings, showsVariables: true },
      { programs: __dirname, files, launcherDir },
    );
    const join = cgroup === undefined ? "" : `echo $$ >${cgroup}/cgroup.procs; `;
    this.child = spawn("bash", ["-c", `${join}exec "$@"`, "container", ...argv], {
      // A real executor has it too. Our scripts find a task by it, also if its program overwrites its own variables, as Redis does.
      env: { ...env, MESOS_EXECUTOR_ID: settings.task.task_id.value },
      cwd: sandbox,
      detached: true,
      stdio: ["ignore", openLog(sandbox, "stdout"), openLog(sandbox, "stderr")],
    });
    // for the agent, which may outlive this process
    fs.writeFileSync(path.join(files, "pid"), String(this.child.pid ?? ""));
    this.ended = new Promise((resolve) => {
      this.child.on("exit", (code, signal) => resolve(outcomeOf(code, signal)));
      this.child.on("error", () => resolve({ code: 127 }));
    });
  }

  /** Sends SIGTERM to the command, and kills all that is left after the grace period. */
  public async stop(graceSec: number): Promise<void> {
    this.signal("SIGTERM");
    const timer = setTimeout(() => this.signal("SIGKILL"), graceSec * 1000);
    await this.ended;
    clearTimeout(timer);
  }

  /** Makes a health check, one with a command inside the container. */
  public async probe(check: HealthCheck, task: TaskInfo): Promise<CheckResult> {
    if (this.hasOwnPids)
      await eventually(() => !isRunning(this.child.pid ?? 0) || hasForked(this.first), Infinity);
    return probeHealth(check, task, {
      // this process is in the task's network
      network: (argv) => argv,
      container: (argv) => [...checkEntrance(this.first ?? 0, this.hasOwnPids), ...argv],
    });
  }

  /** Sends a signal to the command. SIGKILL goes to the whole process group, which contains everything in the container. */
  private signal(signal: NodeJS.Signals): void {
    const target = signal === "SIGKILL" && this.child.pid !== undefined ? -this.child.pid : this.first;
    // it may have ended already
    if (target !== undefined) attempt(() => process.kill(target, signal));
  }

  /** Process id of the container's first process, which is a child of the process that created its namespaces. */
  private get first(): number | undefined {
    const { pid } = this.child;
    return pid === undefined || !this.hasOwnPids ? pid : (childrenOf(pid)[0] ?? pid);
  }
}

function openLog(sandbox: string, name: string): number {
  return fs.openSync(path.join(sandbox, name), "a");
}
