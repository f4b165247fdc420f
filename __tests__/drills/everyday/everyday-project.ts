import { type ChildProcess, spawn } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import type { Lab, LabMachine } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { type CommandRun, outputOf } from "../../../simulation/project/command-run";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { readCdktfJson } from "../../../client/stacks/cdktf-json";
import { changeContext } from "../edit-project";
import { LabCluster } from "../lab-cluster";
import type { Drill } from "../harness";
import { requireText } from "../require-text";
import { refusePasswords } from "../applications/application-stack";
import { Browser } from "../applications/browser";
import type { Site } from "../applications/site";
import type { Declared } from "./declared";
import { HELLO_URL, publishHello } from "./hello";

/** A piece of everyday work. It leaves the program as it was, and all services running. */
export type EverydayDrill = Drill<EverydayProject>;

/** The surroundings of the project. */
export interface Setting {
  readonly simulated: SimulatedProject<Lab>;
  /** WordPress: `blog-wordpress` and `blog-db`, on the host that is master and agent. */
  readonly blog: Site;
  /** Wagtail: `cms-web`, `cms-worker` and `cms-db`, on the other agent. */
  readonly cms: Site;
  /** The lab's folder with one for each registry. */
  readonly registries: string;
  /** A file that points a shell to the lab. */
  readonly environmentFile: string;
  readonly print: (line: string) => void;
}

/** A user's project with the program in `project`, and a shell in its folder. */
export class EverydayProject {
  public readonly cluster: LabCluster;
  public readonly folder: string;
  /** A client of the task `hello`. */
  public readonly hello = new Browser(HELLO_URL, (port) => this.master.connect(port));
  private readonly running = new Set<(name: NodeJS.Signals) => void>();

  constructor(public readonly setting: Setting) {
    this.cluster = new LabCluster(setting.simulated.account);
    this.folder = setting.simulated.project;
  }

  /** The only master, which is an agent too. */
  public get master(): LabMachine {
    return this.cluster.masters[0] as LabMachine;
  }

  public get declared(): Declared {
    return readCdktfJson(this.folder).context?.everyday as Declared;
  }

  /**
   * Types a line such as `npx cdktf-mesos ps` into Bash, and returns the lines of both outputs.
   *
   * @throws Error if it has another exit code, or prints a password
   */
  public async type(line: string, wantedCode = 0): Promise<string> {
    const { code, output } = await this.start(line).ended;
    if (code !== wantedCode)
      throw new Error(`${line} must exit with ${wantedCode}, got ${code}: ${output.slice(-3000)}`);
    refusePasswords(`the output of ${line}`, output);
    return output;
  }

  /** Starts a line in a process group of its own, and checks nothing. `signal` reaches the whole group, as Ctrl-C does. */
  public start(
    line: string,
    onLine?: (line: string) => void,
  ): { child: ChildProcess; ended: Promise<CommandRun>; signal: (name: NodeJS.Signals) => void } {
    const { environmentFile, print } = this.setting;
    print(`      $ ${line}`);
    const child = spawn("bash", ["-c", `source "$1"; set -o pipefail\n${line}`, "bash", environmentFile], {
      cwd: this.folder,
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    const signal = (name: NodeJS.Signals) => {
      if (child.exitCode === null && child.signalCode === null) process.kill(-Number(child.pid), name);
    };
    this.running.add(signal);
    const ended = outputOf(child, (printed) => {
      print(`        ${printed}`);
      onLine?.(printed);
    }).finally(() => this.running.delete(signal));
    return { child, ended, signal };
  }

  /** Presses Ctrl-C for the lines that still run. */
  public interrupt(): void {
    for (const signal of this.running) signal("SIGINT");
  }

  /** Changes properties in the program, without a deploy. */
  public declare(changes: Partial<Declared>): void {
    changeContext(this.setting.simulated, { everyday: { ...this.declared, ...changes } });
  }

  /** Replaces a text in a file such as `main.ts` or `blog/compose.yaml`. Returns a function that undoes it. */
  public edit(file: string, from: string, to: string): () => void {
    const target = path.join(this.folder, file);
    const text = fs.readFileSync(target, "utf8");
    if (!text.includes(from)) throw new Error(`${target} must contain ${JSON.stringify(from)}`);
    fs.writeFileSync(
      target,
      text.replace(from, () => to),
    );
    return () => fs.writeFileSync(target, text);
  }

  /** Moves `example/hello:latest` to a new image that answers with a text like `release-2`. Returns its digest. */
  public moveTag(release: string): Promise<string> {
    return publishHello(this.setting.registries, release);
  }

  /** The sorted names of the tasks that a line ends, joined by commas. */
  public async restartedBy(line: string, wantedCode = 0): Promise<string> {
    const ended = await this.cluster.endedBy(() => this.type(line, wantedCode));
    return ended
      .map(({ name }) => name)
      .sort()
      .join();
  }

  /** @throws Error unless `hello` answers, and both applications have all their data and store another entry */
  public async check(): Promise<void> {
    await within(60, HELLO_URL, async () => requireText("the answer", await this.hello.get("/"), /./));
    await Promise.all([this.setting.blog.use(), this.setting.cms.use()]);
  }
}
