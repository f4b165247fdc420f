import { spawn } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { NODE_JS, NODE_JS_FOLDER } from "../../lib/contracts/file-paths";

const REPOSITORY = join(__dirname, "../..");

/** How a script ended, and what it printed. */
export interface Run {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** A script that is running. */
export interface Running {
  readonly pid: number;
  readonly ended: Promise<Run>;
}

/** A directory with commands of its own, which stand before the machine's on PATH and note how they are called. */
export class Sandbox {
  readonly directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-scripts-"));
  private readonly bin = join(this.directory, "bin");
  /** Process groups of the scripts. */
  private readonly groups: number[] = [];

  constructor() {
    mkdirSync(this.bin);
  }

  path(...names: string[]): string {
    return join(this.directory, ...names);
  }

  write(name: string, content: string, mode = 0o644): string {
    const path = this.path(name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content, { mode });
    return path;
  }

  read(name: string): string {
    return readFileSync(this.path(name), "utf8");
  }

  /** Puts a command on PATH. */
  command(name: string, body: string): void {
    const calls = this.path(`${name}.calls`);
    // in one piece, as commands may run side by side
    const note = `printf "$(printf '%%s\\\\0%.0s' "$@")\\n" "$@" >>'${calls}'`;
    this.write(`bin/${name}`, `#!/usr/bin/env bash\n${note}\n${body}\n`, 0o755);
  }

  /** Arguments of each call of a command. */
  calls(name: string): string[][] {
    if (!existsSync(this.path(`${name}.calls`))) return [];
    const lines = this.read(`${name}.calls`).split("\0\n").slice(0, -1);
    return lines.map((line) => line.split("\0"));
  }

  /** A copy of the launcher's scripts. No master of its answers. */
  launcher(): string {
    const root = this.path("launcher");
    cpSync(shipped("machines/scripts/launcher"), root, { recursive: true });
    this.write("launcher/etc/master", "zk://10.0.0.4:2181/mesos");
    this.command("ip", "echo '192.0.2.1 via 10.0.0.1 dev ens5 src 10.0.0.4 uid 0 \\    cache'");
    this.command("curl", "exit 7");
    return root;
  }

  /** Makes a script of the sandbox use a path below the sandbox instead of the machine's. */
  relocate(script: string, path: string): void {
    const content = this.read(script);
    if (!content.includes(path)) throw new Error(`${script} does not name ${path}`);
    writeFileSync(this.path(script), content.replaceAll(path, this.path(path)));
  }

  /** Gives the machine our Node, for scripts whose paths are in the sandbox. */
  provideNode(): void {
    mkdirSync(this.path(NODE_JS_FOLDER), { recursive: true });
    symlinkSync(process.execPath, this.path(NODE_JS));
  }

  start(script: string, args: string[], env: Record<string, string> = {}): Running {
    const child = spawn("/bin/bash", [script, ...args], {
      env: { HOME: this.directory, PATH: `${this.bin}:${process.env.PATH}`, ...env },
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
    if (child.pid !== undefined) this.groups.push(child.pid);
    const [stdout, stderr]: Buffer[][] = [[], []];
    child.stdout.on("data", (chunk: Buffer) => stdout?.push(chunk));
    child.stderr.on("data", (chunk: Buffer) => stderr?.push(chunk));
    const ended = new Promise<Run>((resolve, reject) => {
      child.on("error", reject);
      child.on("close", (code) =>
        resolve({
          code,
          stdout: String(Buffer.concat(stdout ?? [])),
          stderr: String(Buffer.concat(stderr ?? [])),
        }),
      );
    });
    return { pid: child.pid as number, ended };
  }

  run(script: string, args: string[], env: Record<string, string> = {}): Promise<Run> {
    return this.start(script, args, env).ended;
  }

  /** Ends what still runs, as after a test that failed, and removes the directory. */
  remove(): void {
    for (const group of this.groups) {
      try {
        process.kill(-group, "SIGKILL");
      } catch {
        // nothing of it is left
      }
    }
    const remove = () =>
      rmSync(this.directory, { recursive: true, force: true, maxRetries: 5, retryDelay: 300 });
    try {
      remove();
    } catch {
      // A script that was ended may still have been writing, and Node's own retries do not look for new files.
      remove();
    }
  }
}

/** Path of a script as it is shipped. */
export function shipped(path: string): string {
  return join(REPOSITORY, path);
}

/** Waits until a condition holds; fails after 40 seconds, as CI runs much side by side. */
export async function eventually(condition: () => boolean): Promise<void> {
  for (let tries = 0; tries < 2_000; tries++) {
    if (condition()) return;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  throw new Error(`never came true: ${condition}`);
}
