import { text } from "node:stream/consumers";
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { findProgram } from "../../client/terminal/find-program";
import { firstProcessBelow, followResumes, innerPidOf } from "../aws/account/process-family";
import { COMMAND_ENV, type LabCommandResult, type MachineAccess } from "./machine-access";

/** SIGRTMIN+4, which makes systemd power off. */
const POWER_OFF_SIGNAL = 34 + 4;

/** Capabilities that reach beyond a machine. Its own processes do not have them either. */
const FORBIDDEN = ["sys_boot", "sys_module", "sys_rawio", "sys_time"].map((right) => `-${right}`).join(",");

/** The way into a machine that systemd-nspawn has booted: the namespaces of its first process. */
export class ContainerAccess implements MachineAccess {
  private first: number | undefined;

  /** @param supervisor id of the process that has started it */
  constructor(private readonly supervisor: number) {}

  /** The id of its systemd. The kernel's list of children may lack one while others end, so one that was found is not sought again. */
  public boot(): number | undefined {
    if (this.first === undefined || innerPidOf(this.first) !== 1)
      this.first = firstProcessBelow(this.supervisor);
    return this.first;
  }

  public run(argv: readonly string[]): Promise<LabCommandResult> {
    return runOnHost([...this.enter(), ...argv]);
  }

  /** A command would start three processes at each look. */
  public async read(name: string): Promise<string | undefined> {
    try {
      return await fs.promises.readFile(`/proc/${this.boot()}/root${name}`, "utf8");
    } catch (error) {
      if (["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
      throw error;
    }
  }

  public async shutDown(): Promise<void> {
    const first = this.boot();
    if (first !== undefined) process.kill(first, POWER_OFF_SIGNAL);
  }

  /** Command line for running a command in it from the host, as root: append that command. */
  public enter(): string[] {
    const namespaces = ["--mount", "--uts", "--ipc", "--net", "--pid", "--cgroup"];
    return [
      ...[findProgram("nsenter"), "--target", String(this.boot()), ...namespaces, "--"],
      ...["setpriv", "--bounding-set", FORBIDDEN, "--"],
    ];
  }
}

/** Runs a command on the host, with the environment of commands on machines. */
export async function runOnHost([program = "", ...args]: readonly string[]): Promise<LabCommandResult> {
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"], env: COMMAND_ENV, detached: true });

  const closed = once(child, "close");
  // A shutdown stops all processes before it kills them, and cannot end until nsenter has noticed the end of its command.
  followResumes(child.pid ?? 0, closed);
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), closed]);
  return { code: child.exitCode ?? undefined, stdout, stderr };
}
