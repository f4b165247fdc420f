import { ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import type * as net from "node:net";
import * as path from "node:path";
import type { Duplex } from "node:stream";
import { eventually } from "../aws/account/eventually";
import type { CloudMachine } from "../aws/account/loopback-cloud";
import { refuse } from "../aws/account/loopback-network";
import { firstProcessBelow, followPauses, innerPidOf, signalProcess } from "../aws/account/process-family";
import { findProgram } from "../../terminal/find-program";
import { joinSockets } from "../project/forward-port";
import type { OddImage } from "./circumstances";
import { hostNode } from "./host-node";
import { controlGroups, processesOf, removeGroups } from "./control-groups";
import type { LabNamespace } from "./lab-namespace";
import { SeedOptions, seedFiles } from "./cloud-init-seed";

/** Options of a machine. */
export interface LabMachineOptions extends SeedOptions {
  /** Folder for the machines of a lab. */
  readonly directory: string;
  /** Name of the lab's control group. */
  readonly group: string;
  readonly lab: LabNamespace;
  /** The tree of files that its disk is based on. */
  readonly tree: string;
  /**
   * Differences of its image from the lab's.
   *
   * @default - nothing
   */
  readonly image?: OddImage;
}

/** Exit code and output of a command. */
export interface LabCommandResult {
  /** Exit code; undefined if a signal ended it. */
  readonly code: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

const SSH_PORT = 22;

const SWITCH_ON_TIMEOUT_MS = 60_000;
const POWER_OFF_TIMEOUT_MS = 60_000;
const UNPLUG_TIMEOUT_MS = 30_000;

/** SIGRTMIN+4, which makes systemd power off. */
const POWER_OFF_SIGNAL = 34 + 4;

/** Capabilities that reach beyond a machine. Its own processes do not have them either. */
const FORBIDDEN = ["sys_boot", "sys_module", "sys_rawio", "sys_time"].map((right) => `-${right}`).join(",");

/** A machine with a real systemd as its first process, a disk and a network of its own. */
export class LabMachine implements CloudMachine {
  /** Creates a machine and switches it on, without waiting for the end of its boot. */
  public static async boot(options: LabMachineOptions): Promise<LabMachine> {
    const machine = new LabMachine(options);
    try {
      machine.writeSeed();
      await machine.switchOn();
      return machine;
    } catch (error) {
      await machine.terminate();
      throw error;
    }
  }

  private readonly folder: string;
  private readonly groups: readonly string[];
  private supervisor: ChildProcess | undefined;
  private first: number | undefined;

  private constructor(private readonly options: LabMachineOptions) {
    this.folder = path.join(options.directory, options.id);
    this.groups = controlGroups(path.join(options.group, options.id));
  }

  /** Id of its instance. */
  public get id(): string {
    return this.options.id;
  }

  /** Address at which its cluster knows it, if that is not its own. */
  public knownAs?: string;

  /** Its private address, or the one at which its cluster knows it. */
  public get address(): string {
    return this.knownAs ?? this.options.place.address;
  }

  /** File with its console output from all boots. */
  public get consoleLog(): string {
    return path.join(this.folder, "console.log");
  }

  /** Whether it is on. */
  public get running(): boolean {
    return this.supervisor !== undefined && !hasEnded(this.supervisor);
  }

  /**
   * Switches it on, with the disk it had.
   *
   * @throws Error with the last lines of its console, when it does not start
   */
  public async switchOn(): Promise<void> {
    if (this.running) return;
    const console = fs.openSync(this.consoleLog, "a");
    const supervisor = this.options.lab.start(["bash", path.join(__dirname, "machine.sh")], {
      stdio: ["ignore", console, console],
      env: this.environment(),
    });
    fs.closeSync(console);
    this.supervisor = supervisor;
    const started = () => hasEnded(supervisor) || this.firstProcess() !== undefined;
    await eventually(started, SWITCH_ON_TIMEOUT_MS);
    if (this.firstProcess() === undefined) {
      const seen = fs.readFileSync(this.consoleLog, "utf8").trim().split("\n").slice(-3).join("\n");
      throw new Error(`lab: machine ${this.id} must start, got ${JSON.stringify(seen)} on its console`);
    }
  }

  /** Shuts it down, and cuts the power if that takes more than a minute. */
  public async powerOff(): Promise<void> {
    const first = this.firstProcess();
    if (first !== undefined) process.kill(first, POWER_OFF_SIGNAL);
    if (!(await this.untilOff(POWER_OFF_TIMEOUT_MS))) await this.pullPlug();
  }

  /**
   * Cuts the power: kills every process at once.
   *
   * @throws Error when it is still on after half a minute
   */
  public async pullPlug(): Promise<void> {
    // a machine that reboots has no first process for a moment
    const deadline = Date.now() + UNPLUG_TIMEOUT_MS;
    // and processes that are still ending hold its disk and network, so it could not be switched on again
    const isOff = () => !this.running && this.processes().length === 0;
    do for (const pid of this.processes()) signalProcess(pid, "SIGKILL");
    while (!(await eventually(isOff, 100)) && Date.now() < deadline);
    if (!isOff()) {
      throw new Error(`lab: machine ${this.id} must be off, got processes ${this.processes().join(", ")}`);
    }
  }

  /**
   * Runs a command in it, as root.
   *
   * @param argv program, looked up in `PATH` when it has no slash, and its arguments
   * @throws Error when it is off
   */
  public async run(argv: readonly string[]): Promise<LabCommandResult> {
    return runOnHost([...this.enter(), ...argv]);
  }

  /** Command line for running a command in it from the host, as root: append that command. */
  public enter(): string[] {
    const pid = this.firstProcess();
    if (pid === undefined)
      throw new Error(`lab: machine ${this.id} is off; switch it on before running a command`);
    const namespaces = ["--mount", "--uts", "--ipc", "--net", "--pid", "--cgroup"];
    return [
      findProgram("nsenter"),
      "--target",
      String(pid),
      ...namespaces,
      "--",
      "setpriv",
      "--bounding-set",
      FORBIDDEN,
      "--",
    ];
  }

  /**
   * Connects to one of its ports.
   *
   * @throws Error when nothing listens there
   */
  public connect(port: number): Promise<net.Socket> {
    return this.options.lab.connect(this.options.place.address, port);
  }

  /** Copies its disk to a new folder, for an image; it must be off. */
  public async copyDisk(folder: string): Promise<void> {
    const { code, stderr } = await runOnHost([
      findProgram("cp"),
      ...["--archive", path.join(this.folder, "disk"), folder],
    ]);
    if (code !== 0) throw new Error(`lab: the disk of machine ${this.id} must be copied, got ${stderr}`);
  }

  /** Forwards a connection to its SSH server. */
  public accept(socket: Duplex, port = SSH_PORT): void {
    forward(socket, this.connect(port));
  }

  /** Id of its systemd on the host, which changes at each boot; undefined if it is off. */
  public get pid(): number | undefined {
    return this.firstProcess();
  }

  /** Path at which the host can read one of its files; undefined if it is off. */
  public file(name: string): string | undefined {
    const pid = this.firstProcess();
    return pid === undefined ? undefined : path.join(`/proc/${pid}/root`, name);
  }

  public async terminate(): Promise<void> {
    await this.pullPlug();
    await Promise.all(this.groups.map(removeGroups));
    // not synchronously: there are thousands of files, and other machines need this process meanwhile
    await fs.promises.rm(this.folder, { recursive: true, force: true });
  }

  private writeSeed(): void {
    const seed = path.join(this.folder, "seed");
    fs.mkdirSync(seed, { recursive: true });
    for (const [name, content] of Object.entries(seedFiles(this.options)))
      fs.writeFileSync(path.join(seed, name), content);
    for (const [name, content] of Object.entries(this.options.image?.files ?? {})) {
      const file = path.join(this.folder, "image", name);
      fs.mkdirSync(path.dirname(file), { recursive: true });
      fs.writeFileSync(file, content);
    }
  }

  private environment(): Record<string, string> {
    const { id, place, tree, image = {} } = this.options;
    return {
      MACHINE_DIRECTORY: this.folder,
      MACHINE_NAME: id,
      MACHINE_MAC: place.mac,
      MACHINE_GATEWAY: `${place.gateway}/${place.prefix}`,
      TREE: tree,
      CONTROL_GROUPS: this.groups.join(" "),
      MACHINE_IMAGE: image.disk ?? "",
      MACHINE_HIERARCHY: image.controlGroups ?? "v2",
      LENT_NODE: hostNode() ?? "",
      MACHINE_PERSONALITY: image.personality ?? "",
      MACHINE_VAR_MIB: String(image.varMiB ?? ""),
    };
  }

  /** Its systemd. The kernel's list of children may lack one while others end, so a process that was found is not sought again. */
  private firstProcess(): number | undefined {
    const pid = this.supervisor?.pid;
    if (pid === undefined || !this.running) return undefined;
    if (this.first === undefined || innerPidOf(this.first) !== 1) this.first = firstProcessBelow(pid);
    return this.first;
  }

  private processes(): number[] {
    return this.groups.flatMap(processesOf);
  }

  private untilOff(timeoutMs: number): Promise<boolean> {
    return eventually(() => !this.running, timeoutMs);
  }
}

function hasEnded({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}

/** Forwards a connection to another one, and refuses it if that cannot be made. */
export function forward(socket: Duplex, inside: Promise<net.Socket>): void {
  inside.then(
    (other) => joinSockets(socket, other),
    () => refuse(socket),
  );
}

async function runOnHost([program = "", ...args]: readonly string[]): Promise<LabCommandResult> {
  const child = spawn(program, args, {
    stdio: ["ignore", "pipe", "pipe"],
    env: {
      PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
      LANG: "C.UTF-8",
      HOME: "/root",
    },
    detached: true,
  });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  const closed = once(child, "close");
  // A shutdown stops all processes before it kills them, and cannot end until nsenter has noticed the end of its command.
  followPauses(child.pid ?? 0, closed);
  const [code] = (await closed) as [number | null];
  return { code: code ?? undefined, stdout, stderr };
}
