import { spawn } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { type CommandRun, outputOf } from "../../../tools/simulation/project/command-run";
import { linkModules } from "./rehearsal/small-project";

const TOOLS = join(__dirname, "../../../tools");

/** Writes the project of `cdktf-mesos new --hosts` into a folder, with the packages of this repository. */
export function writeHostsProject(folder: string): void {
  for (const part of ["common", "hosts"])
    fs.cpSync(join(TOOLS, "new-project/template", part), folder, { recursive: true });
  linkModules(join(folder, "node_modules"));
}

/** A rehearsal or a lab with `--keep`, used as its instructions say. */
export class KeptProject {
  /** Runs the command in a project, and waits until it has printed the URL, or has ended. */
  public static async start(command: "rehearse" | "lab", project: string): Promise<KeptProject> {
    const args = [join(TOOLS, "bin/cdktf-mesos.js"), command, "--keep", "--no-build"];
    const child = spawn(process.execPath, args, { cwd: project, stdio: ["ignore", "pipe", "pipe"] });
    const lines: string[] = [];
    let ended!: Promise<CommandRun>;
    await new Promise((resolve) => {
      ended = outputOf(child, (line) => lines.push(line) && URL.test(line) && resolve(undefined));
      ended.then(resolve, resolve);
    });
    return new KeptProject(lines.join("\n"), () => {
      child.kill("SIGINT");
      return ended;
    });
  }

  private constructor(
    /** Its output up to the URL. */
    public readonly output: string,
    /** Presses Ctrl-C, and waits for the end. */
    public readonly end: () => Promise<CommandRun>,
  ) {}

  public get url(): string {
    return this.printed(URL);
  }

  /** Runs commands in a second shell. */
  public shell(commands: string): Promise<CommandRun> {
    const script = ["set -e", this.printed(/^ +(source .*\n +cd .*)$/m), commands].join("\n");
    return outputOf(spawn("bash", ["-c", script], { stdio: ["ignore", "pipe", "pipe"] }));
  }

  private printed(pattern: RegExp): string {
    const [, found] = pattern.exec(this.output) ?? [];
    if (found === undefined) throw new Error(`it must print ${String(pattern)}, got:\n${this.output}`);
    return found;
  }
}

const URL = /^Your .*: (http:\S+)$/m;
