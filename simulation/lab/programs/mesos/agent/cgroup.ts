import * as fs from "node:fs";
import * as path from "node:path";
import { attempt } from "../../../../../lib/contracts/attempt";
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

const MIB = 2 ** 20;

/**
 * A container's control group of version 2. On a host with version 1, none is created.
 *
 * As in Mesos, `ROOT/CONTAINER` has the limits, and the processes are in `leaf` below it. Nothing limits swap or processes.
 *
 * @see https://github.com/m3scluster/clusterd/blob/v1.11.0-0.7.1/src/slave/containerizer/mesos/isolators/cgroups2/cgroups2.cpp
 */
export class Cgroup {
  private readonly directory: string;
  private readonly root: string;

  constructor(
    container: string,
    private readonly isolators: readonly string[],
    root = "mesos",
    private readonly hierarchy = HIERARCHY,
  ) {
    this.root = path.join(hierarchy, root);
    this.directory = path.join(this.root, container);
  }

  /**
   * Creates it with the limits of a task. If the parent group of all containers is missing, the whole agent aborts.
   *
   * @throws Error when a controller is not passed on to it
   */
  public make(task: TaskInfo): void {
    if (!this.isUnified) return;
    if (!fs.existsSync(this.root)) {
      log("E", "cgroups2.cpp:192", "Check failed: cgroups2::exists(flags.cgroups_root)");
      process.abort();
    }
    const controllers = this.controllers();
    fs.mkdirSync(path.join(this.directory, "leaf"), { recursive: true });
    if (controllers.length > 0)
      this.set("cgroup.subtree_control", controllers.map((name) => `+${name}`).join(" "));
    const resources = resourcesOf(task);
    this.set("memory.low", (amount(resources, "mem") + EXECUTOR.memMiB) * MIB);
    this.set("memory.max", (memoryLimitOf(task) + EXECUTOR.memMiB) * MIB);
    this.set("cpu.weight", Math.max(1, Math.round((amount(resources, "cpus") + EXECUTOR.cpus) * 100)));
  }

  /** Folder of the group that its processes join, and that a task with an image sees. */
  public get leaf(): string | undefined {
    return this.isUnified ? path.join(this.directory, "leaf") : undefined;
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
    for (const directory of [path.join(this.directory, "leaf"), this.directory]) {
      // it may not exist, or the kernel may not have removed the last process yet: nothing depends on it
      attempt(() => fs.rmdirSync(directory));
    }
  }

  private get isUnified(): boolean {
    return fs.existsSync(path.join(this.hierarchy, "cgroup.controllers"));
  }

  /**
   * The controllers for the isolators, which must be passed on to the group. Those that the kernel does not offer are left out,
   * as a lab's machine may have few.
   */
  private controllers(): string[] {
    const offered = tokens(path.join(this.hierarchy, "cgroup.controllers"));
    const passedOn = tokens(path.join(this.root, "cgroup.subtree_control"));
    const needed = CONTROLLERS.filter(
      ([controller, isolator]) => this.isolators.includes(isolator) && offered.includes(controller),
    ).map(([controller]) => controller);
    const missing = needed.find((controller) => !passedOn.includes(controller));
    if (missing === undefined) return needed;
    const own = path.relative(this.hierarchy, this.directory);
    throw new Error(`Failed to enable controller '${missing}' in cgroup '${own}': No such file or directory`);
  }

  private set(file: string, value: number | string): void {
    const target = path.join(this.directory, file);
    if (fs.existsSync(target)) fs.writeFileSync(target, String(value));
  }
}

function tokens(file: string): string[] {
  return fs.readFileSync(file, "utf8").split(/\s+/);
}
