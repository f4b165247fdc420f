import { type ChildProcess, spawn } from "node:child_process";
import { cpSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { launcherFolder } from "../../../lib/deployment/launcher-folder";
import { LABELS } from "../../../lib/contracts/definition-format";
import { MASTER_PORT } from "../../../simulation/mesos/http/mesos-release";
import { GENERATION, hashOf } from "../large-cluster";
import { MachineFolder } from "../machine-folder";
import { type BenchMesos, MASTER } from "./bench-mesos";

/** After this long, a task that ends has not failed quickly. The default is a minute, for which no measurement needs to wait. */
export const STEADY_SEC = 5;

/** The launcher's folder in that of its machine. */
export const SCRIPTS = "machines/scripts/launcher";

/** A folder with a launcher and all its files. */
export class LauncherMachine extends MachineFolder {
  /** The launcher's processes that run, without their children. */
  readonly processes = new Set<ChildProcess>();
  protected readonly root: string;

  /** @param names the services, each with one replica */
  constructor(
    folder: string,
    private readonly mesos: BenchMesos,
    names: readonly string[],
  ) {
    super(folder);
    this.root = join(folder, SCRIPTS);
    this.write(`${SCRIPTS}/etc/master`, `${MASTER}:${MASTER_PORT}`);
    this.write(`${SCRIPTS}/etc/launchers`, "1\n");
    this.write(`${SCRIPTS}/etc/periods`, `STEADY_SEC=${STEADY_SEC}\n`);
    this.write("etc/cdktf-mesos/facts.env", `NODE_ADDRESS="${MASTER}"\n`);
    mkdirSync(join(folder, "run/cdktf-mesos"), { recursive: true });
    for (const name of names) this.declare(name);
  }

  /** The end of what the launcher has printed. */
  get log(): string {
    return this.read("log").slice(-2000);
  }

  /** Installs this clone's launcher. Returns a function that starts it, with the command of its unit. */
  install(): () => void {
    cpSync(launcherFolder(), this.root, { recursive: true });
    const tokens = this.setting("lib/mesos-launcher.service", "ExecStart").split(" ").slice(1);
    const args = tokens.map((token) => token.replace("@LAUNCHER_ROOT@", this.root));
    return () => void this.start(process.execPath, args, true);
  }

  /** @param detached whether it gets a session of its own, like a service */
  protected start(program: string, args: readonly string[], detached = false): ChildProcess {
    const env = { ...this.mesos.environment, CDKTF_MESOS_SYSTEM_FOLDER: this.folder };
    const log = openSync(join(this.folder, "log"), "a");
    const child = spawn(program, args, { env, detached, stdio: ["ignore", log, log] });
    this.processes.add(child);
    return child.on("exit", () => this.processes.delete(child));
  }

  /** Writes the files that `install-service` would. */
  private declare(name: string): void {
    const [task, hash] = [taskOf(name), hashOf(name)];
    const amounts = Object.entries({ cpus: 0.05, mem: 32 });
    const labels = [
      { key: LABELS.update, value: "START_FIRST" },
      { key: LABELS.definition, value: hash },
    ];
    const definition = {
      name,
      task_id: { value: task },
      agent_id: { value: "" },
      labels: { labels },
      resources: amounts.map(([kind, value]) => ({ name: kind, type: "SCALAR", scalar: { value } })),
      ...this.mesos.programOf(name),
    };
    this.write(`${SCRIPTS}/tasks/${task}.json`, `${JSON.stringify(definition)}\n`);
    this.write(`${SCRIPTS}/tasks/${name}-1.wanted`, `${task} ${hash} ${GENERATION}\n`);
  }

  private setting(unit: string, name: string): string {
    const value = new RegExp(`^${name}=(.+)$`, "m").exec(readFileSync(join(this.root, unit), "utf8"))?.[1];
    if (value === undefined) throw new Error(`${unit} must set ${name}`);
    return value;
  }
}

function taskOf(name: string): string {
  return `${name}-1-${GENERATION}`;
}
