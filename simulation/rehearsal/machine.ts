import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import * as net from "node:net";
import * as path from "node:path";
import { attempt } from "../../lib/contracts/attempt";
import { Holder, processGone } from "../aws/account/namespace-holder";
import { listenInside } from "../aws/account/machine-listener";
import { createMachineRoot, emptyVolatile, USERS } from "../aws/account/machine-root";
import { NamespaceMode, ROOT_MODE } from "../aws/account/namespace";
import { commandLineOf, FAMILY_VARIABLE, signalProcess } from "../aws/account/process-family";
import { removeTree } from "../aws/account/remove-tree";
import type { Outcome } from "../mesos/status-update";
import { findProgram } from "../../client/terminal/find-program";
import { MachineCommand } from "./machine-command";
import { hostPath } from "./machine-path";
import { Relay } from "./task-network/relay";

/** Options for booting a machine. */
export interface MachineOptions {
  /** Folder with everything that belongs to the machine; deleted with it. */
  readonly directory: string;
  /** Name, which is also its host name. */
  readonly name: string;
  /** Kind of namespaces that this host allows. */
  readonly mode: NamespaceMode;
  /**
   * Its private address.
   *
   * @default - 192.0.2.1, which is reserved for examples, for every machine
   */
  readonly address?: string;
  /**
   * Ports on which the rehearsal listens in the machine, besides the one for its stand-ins. `ADDRESS:PORT` is for one address only.
   *
   * @default - none
   */
  readonly ports?: readonly (number | string)[];
  /**
   * The entrance of the switch to which it may be linked.
   *
   * @default - it cannot be linked
   */
  readonly within?: readonly string[];
}

/** Options for starting a command. */
export interface CommandOptions {
  /**
   * Environment; nothing is inherited.
   *
   * @default - only `PATH` and `LANG`, as systemd starts a service
   */
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Working directory in the machine.
   *
   * @default /
   */
  readonly cwd?: string;
}

/** Result of a finished command. */
export interface CommandResult extends Outcome {
  /** Its standard output. */
  readonly stdout: string;
  /** Its standard error. */
  readonly stderr: string;
}

/** Full path of `nsenter`: a bare name would be searched for in the command's own `PATH`. */
const NSENTER = findProgram("nsenter");

const EXAMPLE_ADDRESS = "192.0.2.1";

const BASE_ENVIRONMENT = {
  PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
  LANG: "C.UTF-8",
};

/** Starts a program in a directory. Exits like systemd with 200 if the directory is missing, 203 if the program is. */
const ENTER_DIRECTORY =
  'cd -- "$0" || exit 200; unset OLDPWD; command -v -- "$1" >/dev/null || { echo "$1: not found" >&2; exit 203; }; exec "$@"';

/**
 * A machine on loopback. It has its own root directory and processes, and a network with nothing else in it.
 *
 * One process holds the namespaces, and commands enter them. That process ends with the machine, or when this process
 * ends for any reason.
 */
export class Machine {
  /** Name and host name. */
  public readonly name: string;
  /** The machine's root directory as the host sees it. */
  public readonly root: string;
  /** Private address. */
  public readonly address: string;
  private readonly listeners: net.Server[] = [];
  private readonly commands = new Set<MachineCommand>();
  private relay?: Promise<Relay>;
  private poweredOff = false;

  /**
   * Boots a machine. If its power was cut before, it boots from the disk that is still in its folder.
   *
   * @throws Error with the output of the process that holds its namespaces, when it does not boot
   */
  public static async boot(options: MachineOptions): Promise<Machine> {
    const root = path.join(options.directory, "root");
    if (fs.existsSync(root)) emptyVolatile(root);
    else createMachineRoot(root, { name: options.name, users: USERS });
    const holder = await holdMachine(root, options).catch((error: unknown) => {
      removeTree(options.directory);
      throw error;
    });
    fs.writeFileSync(holderFile(options.directory), `${holder.pid}\n`);
    const machine = new Machine(options, holder);
    try {
      // port 0 is any that is free
      machine.listeners.push(
        ...(await listenInside(holder.pid, options.mode, [0, ...(options.ports ?? [])])),
      );
      return machine;
    } catch (error) {
      await machine.powerOff();
      throw error;
    }
  }

  private constructor(
    private readonly options: MachineOptions,
    private readonly holder: Holder,
  ) {
    this.name = options.name;
    this.address = options.address ?? EXAMPLE_ADDRESS;
    this.root = path.join(options.directory, "root");
  }

  /** The kind of its namespaces. */
  public get mode(): NamespaceMode {
    return this.options.mode;
  }

  /** Host id of the process that holds its namespaces. */
  public get pid(): number {
    return this.holder.pid;
  }

  /** Whether it has power and its first process still runs. */
  public get running(): boolean {
    return !this.poweredOff && this.holder.running;
  }

  /** Path on the host of a file of the running machine, also of one on a disk that it has mounted. */
  public locate(file: string): string {
    return hostPath(`/proc/${this.holder.pid}/root`, file);
  }

  /** Listener for the machine's stand-ins. Only processes in the machine can reach it. */
  public get controlListener(): net.Server {
    return this.listeners[0] as net.Server;
  }

  /** Listener on one of the ports it was booted with. A connection's local address is the one the client called. */
  public listener(port: number | string): net.Server | undefined {
    const index = (this.options.ports ?? []).indexOf(port);
    return index < 0 ? undefined : this.listeners[index + 1];
  }

  /** Opens a listener on a free port. Only processes in the machine can reach it. */
  public async listen(): Promise<net.Server> {
    const [listener] = await listenInside(this.holder.pid, this.options.mode, [0]);
    this.listeners.push(listener as net.Server);
    return listener as net.Server;
  }

  /** Opens listeners on a port at some addresses only. They close when its power is cut, at the latest. */
  public async listenAt(addresses: readonly string[], port: number): Promise<net.Server[]> {
    const places = addresses.map((address) => `${address}:${port}`);
    const listeners = await listenInside(this.holder.pid, this.options.mode, places);
    this.listeners.push(...listeners);
    if (this.poweredOff) for (const listener of listeners) listener.close();
    return listeners;
  }

  /**
   * The process that relays connections into its network, from the first call until its power is cut.
   *
   * @throws Error with that process's output, when it does not get ready
   */
  public openNetwork(): Promise<Relay> {
    const { directory, mode } = this.options;
    return (this.relay ??= Relay.start({ pid: this.holder.pid, mode, directory }));
  }

  /**
   * Starts a command in the machine.
   *
   * @param argv program, looked up in `PATH` when it has no slash, and its arguments
   * @throws Error when the machine is off
   */
  public start(argv: readonly string[], options: CommandOptions = {}): MachineCommand {
    if (!this.running) throw new Error(`${machineName(this.name)} is off; boot it before running a command`);
    const mark = randomBytes(16).toString("hex");
    const env = { ...BASE_ENVIRONMENT, ...options.env, [FAMILY_VARIABLE]: mark };
    const enter = ["--target", String(this.holder.pid), ...this.options.mode.nsenter, "--root", "--wd", "--"];
    // The quicker shell would drop the variable with a container's spec.
    const shell = Object.keys(env).some((name) => name.includes(" ")) ? ["/bin/bash", "--norc"] : ["/bin/sh"];
    const child = spawn(NSENTER, [...enter, ...shell, "-c", ENTER_DIRECTORY, options.cwd ?? "/", ...argv], {
      env,
      stdio: "pipe",
      // a process group of its own, so that Ctrl-C at the rehearsal does not reach the machine
      detached: true,
    });
    const command = new MachineCommand(child, mark, this.holder.pid, ENTER_DIRECTORY);
    this.commands.add(command);
    const forget = () => void this.commands.delete(command);
    command.exited.then(forget, forget);
    return command;
  }

  /**
   * Runs a command to its end.
   *
   * @param input text for its standard input
   */
  public async run(
    argv: readonly string[],
    options: CommandOptions & { input?: string } = {},
  ): Promise<CommandResult> {
    const command = this.start(argv, options);
    const stdout: Buffer[] = [];
    const stderr: Buffer[] = [];
    command.child.stdout.on("data", (chunk: Buffer) => stdout.push(chunk));
    command.child.stderr.on("data", (chunk: Buffer) => stderr.push(chunk));
    command.child.stdin.end(options.input ?? "");
    const outcome = await command.drained;
    return { ...outcome, stdout: Buffer.concat(stdout).toString(), stderr: Buffer.concat(stderr).toString() };
  }

  /**
   * Cuts the power: kills every process of the machine. Its disk stays.
   *
   * @throws Error when a process is still there after half a minute
   */
  public async cutPower(): Promise<void> {
    this.poweredOff = true;
    for (const listener of this.listeners) listener.close();
    await (await this.relay?.catch(() => undefined))?.close();
    await this.holder.end();
    await Promise.allSettled([...this.commands].map((command) => command.exited));
  }

  /** Cuts the power and removes the machine's folder. */
  public async powerOff(): Promise<void> {
    await this.cutPower();
    removeTree(this.options.directory);
  }
}

/**
 * Removes a machine that a killed rehearsal left behind.
 *
 * @param directory the folder the machine was booted in
 * @throws Error when its processes do not end
 */
export async function sweepMachine(directory: string): Promise<void> {
  const pid = Number(attempt(() => fs.readFileSync(holderFile(directory), "utf8")) ?? "");
  // the id may have been given to another process since
  if (pid > 0 && commandLineOf(pid).includes(directory)) {
    signalProcess(pid, "SIGKILL");
    await processGone(pid, machineName(path.basename(directory)));
  }
  removeTree(directory);
}

/** Sweeps every machine that a killed rehearsal left in its directory, and returns the folder for machines. */
export async function sweepMachines(rehearsal: string): Promise<string> {
  const folder = path.join(rehearsal, "machines");
  const names = fs.existsSync(folder) ? fs.readdirSync(folder) : [];
  await Promise.all(names.map((name) => sweepMachine(path.join(folder, name))));
  return folder;
}

function holderFile(directory: string): string {
  return path.join(directory, "holder.pid");
}

function holdMachine(
  root: string,
  { name, mode, within, address = EXAMPLE_ADDRESS }: MachineOptions,
): Promise<Holder> {
  return Holder.start({
    name: machineName(name),
    within,
    unshare: (within === undefined ? mode : ROOT_MODE).unshare,
    script: path.join(__dirname, "holder.sh"),
    args: [root, name, address, process.execPath],
  });
}

function machineName(name: string): string {
  return `machine ${JSON.stringify(name)}`;
}
