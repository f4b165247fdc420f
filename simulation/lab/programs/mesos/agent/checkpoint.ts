import * as fs from "node:fs";
import * as path from "node:path";
import { contains, parseResources } from "../../../../mesos/resources";
import type { ReportedTask } from "../messages";
import { Fatal } from "../program";

/** Record of a task that outlives the agent's process. */
export interface StoredTask extends ReportedTask {
  /** Process id of the executor. */
  readonly pid: number;
}

/** Properties that may not change as long as an agent keeps its id. */
export interface AgentIdentity {
  readonly hostname: string;
  readonly port: number;
  readonly resources: string;
  readonly attributes: string;
}

const BOOT_ID = "/proc/sys/kernel/random/boot_id";

/** The part of an agent's work directory that records its identity and its tasks. */
export class Checkpoint {
  private readonly meta: string;

  constructor(private readonly workDir: string) {
    this.meta = path.join(workDir, "meta");
    fs.mkdirSync(path.join(this.meta, "slaves"), { recursive: true });
  }

  /**
   * The id that the agent already has, if any.
   *
   * @param policy `additive` if its resources may have grown since its first start
   * @throws Fatal when the agent's properties have changed; after a reboot it may get a new id instead
   */
  public agentId(now: AgentIdentity, policy = "equal"): string | undefined {
    const latest = path.join(this.meta, "slaves/latest");
    if (!fs.existsSync(latest)) return undefined;
    const stored = readJson<AgentIdentity & { id: string }>(path.join(latest, "slave.info"));
    const isAdditive = policy === "additive";
    const hasGrown = isAdditive && contains(parseResources(now.resources), parseResources(stored.resources));
    const differs = (["hostname", "port", "resources", "attributes"] as const).filter(
      (key) => stored[key] !== now[key] && !(key === "resources" && hasGrown),
    );
    if (differs.length === 0) return stored.id;
    if (this.hasRebooted) return undefined;
    const why = isAdditive
      ? "Configuration change not permitted under 'additive' policy:"
      : "Incompatible agent info detected.";
    throw new Fatal(
      `Failed to perform recovery: ${why} ${differs.join(", ")} changed. To remedy this do as follows: rm -f ${latest}`,
    );
  }

  /** Records the agent's id, and its properties at its first start with that id. */
  public storeAgent(id: string, identity: AgentIdentity): void {
    const directory = path.join(this.meta, "slaves", id);
    fs.mkdirSync(directory, { recursive: true });
    const info = path.join(directory, "slave.info");
    if (!fs.existsSync(info)) fs.writeFileSync(info, JSON.stringify({ ...identity, id }));
    fs.writeFileSync(path.join(this.meta, "boot_id"), fs.readFileSync(BOOT_ID));
    const latest = path.join(this.meta, "slaves/latest");
    fs.rmSync(latest, { force: true });
    fs.symlinkSync(id, latest);
  }

  /** Whether the machine has rebooted since the agent last registered. */
  public get hasRebooted(): boolean {
    const file = path.join(this.meta, "boot_id");
    return fs.existsSync(file) && !fs.readFileSync(file).equals(fs.readFileSync(BOOT_ID));
  }

  /** Directory for a container's files while it runs. */
  public containerDirectory(container: string): string {
    return path.join(this.meta, "containers", container);
  }

  /** Records the state of a task. */
  public storeTask(task: StoredTask): void {
    const directory = this.containerDirectory(task.container);
    fs.mkdirSync(directory, { recursive: true });
    const file = path.join(directory, "task.json");
    // a real agent records no data of a task
    const stored = { ...task, task: { ...task.task, data: undefined } };
    fs.writeFileSync(`${file}.new`, JSON.stringify(stored), { mode: 0o600 });
    fs.renameSync(`${file}.new`, file);
  }

  /** Id of the first process of a container; 0 if there is none, or if the machine has rebooted since. */
  public commandOf(container: string): number {
    const file = path.join(this.containerDirectory(container), "pid");
    return fs.existsSync(file) && !this.hasRebooted ? Number(fs.readFileSync(file, "utf8")) : 0;
  }

  /** Deletes the record of a container. */
  public forget(container: string): void {
    fs.rmSync(this.containerDirectory(container), { recursive: true, force: true });
  }

  /** All recorded tasks. */
  public tasks(): readonly StoredTask[] {
    const directory = path.join(this.meta, "containers");
    if (!fs.existsSync(directory)) return [];
    return fs
      .readdirSync(directory)
      .map((container) => path.join(directory, container, "task.json"))
      .filter((file) => fs.existsSync(file))
      .map((file) => readJson<StoredTask>(file));
  }

  /** Creates the sandbox of a run. The link `latest` points to the newest one of a task. */
  public sandbox(agent: string, framework: string, task: string, container: string): string {
    const runs = path.join(this.workDir, "slaves", agent, "frameworks", framework, "executors", task, "runs");
    const sandbox = path.join(runs, container);
    fs.mkdirSync(sandbox, { recursive: true });
    fs.rmSync(path.join(runs, "latest"), { force: true });
    fs.symlinkSync(container, path.join(runs, "latest"));
    return sandbox;
  }
}

function readJson<T>(file: string): T {
  return JSON.parse(fs.readFileSync(file, "utf8")) as T;
}
