import { type ChildProcess, spawn } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { type CommandRun, outputOf } from "../../simulation/project/command-run";
import { linkModules } from "./rehearsal/small-project";

const REPOSITORY = join(__dirname, "../..");

/** Lines of a program that declare `app`, `stack`, and a `cluster` of one server. It must import `App`, `TerraformStack` and `HostCluster`. */
export const ONE_SERVER = `const app = new App();
const stack = new TerraformStack(app, "my-app");
const server = { host: "192.0.2.11" };
const cluster = new HostCluster(stack, "Mesos", {
  clusterName: "my-app", masters: [server], agents: [server],
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" }, router: { cidrs: ["0.0.0.0/0"] },
});`;

/** Writes the project of `cdktf-mesos new --hosts` into a folder, with the packages of this repository. */
export function writeHostsProject(folder: string): void {
  for (const part of ["common", "example", "hosts"])
    fs.cpSync(join(REPOSITORY, "cli/new-project/template", part), folder, { recursive: true });
  linkModules(join(folder, "node_modules"));
}

/** A rehearsal or a lab with `--keep`, used as its instructions say. */
export class KeptProject {
  /** Runs the command in a project, and waits until it has printed the URL, or has ended. */
  public static start(
    command: "rehearse" | "lab",
    project: string,
    ...options: string[]
  ): Promise<KeptProject> {
    const args = [join(REPOSITORY, "tools/bin/cdktf-mesos.js"), command, "--keep", "--no-build", ...options];
    return KeptProject.run(args, project);
  }

  /** The same with any arguments of Node, and more environment variables. */
  public static async run(
    args: string[],
    project: string,
    more: NodeJS.ProcessEnv = {},
  ): Promise<KeptProject> {
    const env = { ...process.env, ...more };
    const child = spawn(process.execPath, args, { cwd: project, env, stdio: ["ignore", "pipe", "pipe"] });
    const lines: string[] = [];
    let ended!: Promise<CommandRun>;
    await new Promise((resolve) => {
      ended = outputOf(child, (line) => lines.push(line) && URL.test(line) && resolve(undefined));
      ended.then(resolve, resolve);
    });
    return new KeptProject(lines, () => {
      child.kill("SIGINT");
      return ended;
    });
  }

  /** The `PATH` of the second shell. */
  public path = process.env.PATH;

  private constructor(
    private readonly lines: readonly string[],
    /** Presses Ctrl-C, and waits for the end. */
    public readonly end: () => Promise<CommandRun>,
  ) {}

  /** Its output so far. */
  public get output(): string {
    return this.lines.join("\n");
  }

  public get url(): string {
    return this.printed(URL);
  }

  /** Runs commands in a second shell. */
  public shell(commands: string): Promise<CommandRun> {
    return outputOf(this.startShell(commands));
  }

  /** @param detached whether it gets a process group of its own, to which a test can send Ctrl-C */
  public startShell(commands: string, detached = false): ChildProcess {
    const script = ["set -e", this.printed(/^ +(source .*\n +cd .*)$/m), commands].join("\n");
    const env = { ...process.env, PATH: this.path };
    return spawn("bash", ["-c", script], { env, detached, stdio: ["ignore", "pipe", "pipe"] });
  }

  /** The first group of a pattern in its output. */
  public printed(pattern: RegExp): string {
    const [, found] = pattern.exec(this.output) ?? [];
    if (found === undefined) throw new Error(`it must print ${String(pattern)}, got:\n${this.output}`);
    return found;
  }
}

const URL = /^Your .*: (http:\S+)$/m;
