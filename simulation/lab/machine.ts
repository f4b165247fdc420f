import type { ChildProcess } from "node:child_process";
import * as fs from "node:fs";
import type * as net from "node:net";
import * as path from "node:path";
import type { Duplex } from "node:stream";
import { eventually } from "../aws/account/eventually";
import type { CloudMachine } from "../aws/account/loopback-cloud";
import { refuse } from "../aws/account/loopback-network";
import { signalProcess } from "../aws/account/process-family";
import { findProgram } from "../../client/terminal/find-program";
import { joinSockets } from "../project/forward-port";
import type { OddImage } from "./circumstances";
import { ContainerAccess, runOnHost } from "./container-access";
import { controlGroups, processesOf, removeGroups, withMemoryGroup } from "./control-groups";
import type { LabNamespace } from "./lab-namespace";
import { SeedOptions, seedFiles } from "./cloud-init-seed";
import type { LabCommandResult, MachineAccess } from "./machine-access";
import type { Accelerator } from "./virtual/accelerator";
import { GuestAgent } from "./virtual/guest-agent";
import { stretched } from "./within";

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
  /**
   * Makes it a virtual machine, with the kernel in its tree.
   *
   * @default - a container with the host's kernel
   */
  readonly accelerator?: Accelerator;
  /**
   * Whether /var/lib/mesos is a disk of its own in containers. Without one, Mesos copies a task's whole image at each start.
   *
   * @default false
   */
  readonly mesosDisk?: boolean;
  /**
   * Size of its memory, in MiB.
   *
   * @default - a container shares the host's, and a virtual machine has 3 GiB
   */
  readonly memoryMiB?: number;
}

const SSH_PORT = 22;

const SWITCH_ON_TIMEOUT_MS = 60_000;
const POWER_OFF_TIMEOUT_MS = 60_000;
/** The last process unmounts overlays, which flushes the whole file system of the host, with the writes of other programs. */
const UNPLUG_TIMEOUT_MS = 180_000;

/** A machine with a real systemd as its first process, a disk and a network of its own. */
export class LabMachine implements CloudMachine {
  /** Creates a machine and switches it on, without waiting for the end of its boot. */
  public static async boot(options: LabMachineOptions): Promise<LabMachine> {
    const { disk, personality, varMiB } = options.image ?? {};
    if (options.accelerator !== undefined && (disk ?? personality ?? varMiB) !== undefined)
      throw needsContainers("an image with another disk or architecture");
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
  private access: MachineAccess | undefined;

  private constructor(private readonly options: LabMachineOptions) {
    this.folder = path.join(options.directory, options.id);
    const name = path.join(options.group, options.id);
    this.groups = options.memoryMiB === undefined ? controlGroups(name) : withMemoryGroup(name);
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

  /** Whether it has a kernel of its own. */
  public get isVirtual(): boolean {
    return this.options.accelerator !== undefined;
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
      stdio: ["ignore", console, console, this.isVirtual ? "pipe" : "ignore"],
      env: this.environment(),
    });
    fs.closeSync(console);
    this.supervisor = supervisor;
    this.access = this.isVirtual
      ? new GuestAgent(supervisor.stdio[3] as Duplex, this.consoleLog)
      : new ContainerAccess(supervisor.pid ?? 0);
    await eventually(
      () => hasEnded(supervisor) || this.bootId !== undefined,
      stretched(SWITCH_ON_TIMEOUT_MS),
    );
    if (this.bootId === undefined) {
      const seen = fs.readFileSync(this.consoleLog, "utf8").trim().split("\n").slice(-3).join("\n");
      throw new Error(`lab: machine ${this.id} must start, got ${JSON.stringify(seen)} on its console`);
    }
  }

  /** Shuts it down, and cuts the power if that takes more than a minute. */
  public async powerOff(): Promise<void> {
    if (this.running) await this.access?.shutDown();
    if (!(await eventually(() => !this.running, stretched(POWER_OFF_TIMEOUT_MS)))) await this.pullPlug();
  }

  /**
   * Cuts the power: kills every process at once.
   *
   * @throws Error when it is still on after three minutes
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
    return this.requireOn().run(argv);
  }

  /** The text of one of its files; undefined if that does not exist, or the machine is off. */
  public async read(name: string): Promise<string | undefined> {
    return this.bootId === undefined ? undefined : this.access?.read(name);
  }

  /** Command line for running a command in it from the host, as root: append that command. A virtual machine has none. */
  public enter(): string[] | undefined {
    const access = this.requireOn();
    return access instanceof ContainerAccess ? access.enter() : undefined;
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

  /** A number that is different after each boot; undefined if it is off. Of a container, it is the id of its systemd on the host. */
  public get bootId(): number | undefined {
    return this.running ? this.access?.boot() : undefined;
  }

  /**
   * Path at which the host can read one of its files; undefined if it is off.
   *
   * @throws Error for a virtual machine
   */
  public file(name: string): string | undefined {
    if (this.isVirtual) throw needsContainers("a drill that reads the files of machines");
    const pid = this.bootId;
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
    const { id, place, tree, image = {}, accelerator = "" } = this.options;
    return {
      MACHINE_DIRECTORY: this.folder,
      MACHINE_NAME: id,
      MACHINE_MAC: place.mac,
      MACHINE_GATEWAY: `${place.gateway}/${place.prefix}`,
      TREE: tree,
      CONTROL_GROUPS: this.groups.join(" "),
      MACHINE_IMAGE: image.disk ?? "",
      MACHINE_HIERARCHY: image.controlGroups ?? "v2",
      MACHINE_ACCELERATOR: accelerator,
      SHARED_NODE: process.execPath,
      MACHINE_PERSONALITY: image.personality ?? "",
      MACHINE_MESOS_DISK: this.options.mesosDisk ? "true" : "",
      MACHINE_VAR_MIB: String(image.varMiB ?? ""),
      MACHINE_MEMORY_MIB: String(this.options.memoryMiB ?? ""),
    };
  }

  private requireOn(): MachineAccess {
    if (this.access !== undefined && this.bootId !== undefined) return this.access;
    throw new Error(`lab: machine ${this.id} is off; switch it on before running a command`);
  }

  private processes(): number[] {
    return this.groups.flatMap(processesOf);
  }
}

/** The error for something that virtual machines cannot do. */
export function needsContainers(what: string): Error {
  return new Error(`lab: ${what} needs machines in containers, got virtual ones; omit '--virtual'`);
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
