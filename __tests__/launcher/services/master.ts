import type { Command } from "../../../machines/launcher/commands/command";
import { COMMANDS } from "../../../machines/launcher/commands";
import { logStopped, stopTasks } from "../../../machines/launcher/commands/services/stop-task";
import { readService } from "../../../machines/launcher/model/declared";
import { NEW_RECORD, readRecord, recordFile } from "../../../machines/launcher/model/record";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import { frameworkJson, masterState, taskJson, type TaskOptions, specOf } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

export const [FIRST, SECOND, THIRD] = ["20260101000000", "20260201000000", "20260301000000"] as const;
export const UPLOADS = "/home/me/.cdktf-mesos";
export const SILENT = { code: 0, stdout: "", stderr: "" };

/** The way in which installations stop some tasks of a service. */
const STOP_TASK: Command = {
  usage: "TASK...",
  accepts: () => true,
  async run(context, tasks) {
    await stopTasks(context, readService(context, "web"), tasks);
    logStopped(context, tasks);
  },
};

/** A version of the service `web` as JSON. Its SHA-256 is the hash that launchers give it. */
export function uploaded(version = "1", more: Partial<TaskSpec> = {}): string {
  return JSON.stringify(specOf({ labels: { version }, ...more }));
}

/** The spec of a service with this version. */
export function withReplicas(version: string, replicas = 1): string {
  return JSON.stringify({ ...(JSON.parse(version) as object), replicas });
}

/** A master on which tests change the service `web`. It leads, unless they say otherwise. */
export class Master extends TestHost {
  /** As after an earlier deploy, its Mesos serves the file that masters share. */
  public serveSharedFile(): void {
    const link = "/webui/assets/cdktf-mesos-completions";
    this.files.put(link, "");
    this.files.put(`${this.paths.root}/etc/assets`, `${link}\n`);
  }

  public command(name: string, args: string[], input = "") {
    return this.run(name, { ...COMMANDS, "stop-task": STOP_TASK }[name] as Command, args, { input });
  }

  public deploy(generation: string, version: string, replicas = 1) {
    this.files.put(`${UPLOADS}/web.json`, withReplicas(version, replicas));
    return this.command("install-service", ["web", `${UPLOADS}/web.json`, generation]);
  }

  public names = (): string[] => this.files.list(this.paths.tasks);
  public read = (file: string): string => this.files.read(`${this.paths.tasks}/${file}`) ?? "";
  public put = (file: string, text: string): void => this.files.put(`${this.paths.tasks}/${file}`, text);

  public filesWith(text: string): string[] {
    return [...this.files.texts].filter(([, content]) => content.includes(text)).map(([path]) => path);
  }

  /** Makes the leader know these tasks, in the frameworks `F-1`, `F-2` and so on. */
  public runs(...tasks: (string | (TaskOptions & { id: string }))[]): void {
    const frameworks = tasks.map((task, index) =>
      frameworkJson(`F-${index + 1}`, typeof task === "string" ? taskJson(task) : taskJson(task.id, task)),
    );
    this.state = { ...(this.state ?? masterState()), frameworks };
  }

  public follow(): void {
    this.state = { ...(this.state ?? masterState()), leader: "master@10.0.0.2:5050" };
  }

  /** Simulates a newly elected leader that lacks an agent. */
  public lackAgent(): void {
    const lacks = { elected_time: this.clock.now(), recovered_slaves: [{ id: "A-2", hostname: "10.0.1.2" }] };
    this.state = { ...(this.state ?? masterState()), ...lacks };
  }

  public noteFailures(task: string): void {
    this.files.put(recordFile(this, task), JSON.stringify({ ...NEW_RECORD, failures: 3, retryAt: 9e9 }));
  }

  public hasFailures = (task: string): boolean => readRecord(this, task).failures > 0;
}
