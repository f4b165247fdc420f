import * as fs from "node:fs";
import * as path from "node:path";
import { amount, resourcesOf } from "../../../../mesos/resources";
import { memoryLimitOf, type TaskInfo } from "../../../../mesos/task-info";
import { log } from "../program";

const HIERARCHY = "/sys/fs/cgroup";

/** Resources that are added to the limits of a task for its command executor. */
const EXECUTOR = { cpus: 0.1, memMiB: 32 };

/** Controllers, each with the isolator that needs it. */
const CONTROLLERS = [
  ["cpu", "cgroups/cpu"],
  ["memory", "cgroups/mem"],
] as const;

/** A container's control group of version 2. On a host with version 1, none is created. */
export class Cgroup {
  private readonly directory: string;
  private readonly root: string;

  constructor(
    container: string,
    private readonly isolators: readonly string[],
    root = "mesos",
  ) {
    this.root = path.join(HIERARCHY, root);
    this.directory = path.join(this.root, container);
  }

  /**
   * Creates it with the limits of a task. If the parent group of all containers is missing, the whole agent aborts.
   *
   * @throws Error when a controller is not passed on to it
   */
  public make(task: TaskInfo): void {
    if (!isUnified()) return;
    if (!fs.existsSync(this.root)) {
      log("E", "cgroups2.cpp:192", "Check failed: cgroups2::exists(flags.cgroups_root)");
      process.abort();
    }
    this.checkControllers();
    fs.mkdirSync(this.directory, { recursive: true });
    const memory = (memoryLimitOf(task) + EXECUTOR.memMiB) * 1024 * 1024;
    const weight = Math.max(1, Math.round((amount(resourcesOf(task), "cpus") + EXECUTOR.cpus) * 100));
    this.limit("memory.max", memory);
    this.limit("cpu.weight", weight);
  }

  /** File to which a process writes its id to join the group. */
  public get members(): string | undefined {
    return isUnified() ? path.join(this.directory, "cgroup.procs") : undefined;
  }

  /** Whether the kernel has killed a process in it because it ran out of memory. */
  public get ranOutOfMemory(): boolean {
    const file = path.join(this.directory, "memory.events");
    return fs.existsSync(file) && /^oom_kill [1-9]/m.test(fs.readFileSync(file, "utf8"));
  }

  /** Kills all processes in it. */
  public kill(): void {
    const file = path.join(this.directory, "cgroup.kill");
    if (fs.existsSync(file)) fs.writeFileSync(file, "1");
  }

  /** Removes it, if no process is left in it. */
  public remove(): void {
    try {
      fs.rmdirSync(this.directory);
    } catch {
      // it does not exist, or the kernel has not removed the last process yet: nothing depends on it
    }
  }

  /**
   * Checks that the controllers for the isolators are passed on to the group. Those that the kernel does not offer are ignored,
   * as a lab's machine may have few.
   */
  private checkControllers(): void {
    const offered = words(path.join(HIERARCHY, "cgroup.controllers"));
    const passedOn = words(path.join(this.root, "cgroup.subtree_control"));
    for (const [controller, isolator] of CONTROLLERS) {
      if (!this.isolators.includes(isolator) || !offered.includes(controller)) continue;
      if (!passedOn.includes(controller)) {
        const own = path.relative(HIERARCHY, this.directory);
        throw new Error(
          `Failed to enable controller '${controller}' in cgroup '${own}': No such file or directory`,
        );
      }
    }
  }

  private limit(file: string, value: number): void {
    const target = path.join(this.directory, file);
    if (fs.existsSync(target)) fs.writeFileSync(target, String(value));
  }
}

function isUnified(): boolean {
  return fs.existsSync(path.join(HIERARCHY, "cgroup.controllers"));
}

function words(file: string): string[] {
  return fs.readFileSync(file, "utf8").split(/\s+/);
}
