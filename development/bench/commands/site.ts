import * as fs from "node:fs";
import { join } from "node:path";
import { ONE_SERVER, writeHostsProject } from "../../../__tests__/simulation/kept-project";
import { urlEnvironment } from "../../../client/terminal/cluster-url";
import type { CommandRun } from "../../../simulation/project/command-run";
import { openFront } from "../../../simulation/rehearsal/front";
import {
  type RehearsedProject,
  startRehearsedProject,
} from "../../../simulation/rehearsal/rehearsed-project";
import { verbose, type Workspace } from "../compose/workspace";
import { familySec } from "../measured-process";

/** The cost of a command. Its processor time includes that of the rehearsal, and of all services meanwhile. */
export interface Cost {
  readonly seconds: number;
  readonly processorSec: number;
}

const PROGRAM = `import { App, TerraformStack } from "cdktf";
import { HostCluster, MesosTask, TaskImage } from "cdktf-mesos";

${ONE_SERVER}
const small = { cluster, cpus: 0.1, memoryMiB: 128 };
new MesosTask(stack, "Web", {
  ...small, taskName: "web", image: TaskImage.fromFolder("./web"), workingDirectory: "/srv",
  environment: { SETTING: process.env.SETTING! }, routes: [{ port: 3000, healthPath: "/health" }],
});
new MesosTask(stack, "Store", {
  ...small, taskName: "store", image: "store:1", volumes: [{ volume: cluster.addVolume("data"), path: "/data" }],
});
for (let number = 3; number <= Number(process.env.SERVICES); number++)
  new MesosTask(stack, \`App\${number}\`, { ...small, taskName: \`app\${number}\`, image: "app:1" });
for (const name of ["small", "large"]) cluster.addVolume(name);
app.synth();
`;

/** One rehearsed host with a routed service `web`, a service `store` with the volume `data`, and further placeholders. */
export class Site {
  public static async start(workspace: Workspace): Promise<Site> {
    const source = workspace.folder("source");
    writeHostsProject(source);
    fs.writeFileSync(join(source, "main.ts"), PROGRAM);
    const folderImages = { build: false, print: verbose };
    const project = await workspace.rehearsal("rehearsal", (directory) =>
      startRehearsedProject({ source, directory, folderImages, connected: true }),
    );
    return new Site(workspace, project, workspace.own(await openFront(project.account)).url);
  }

  /** The number of services from the next deploy on. */
  public services = 0;
  private setting = 0;

  private constructor(
    public readonly workspace: Workspace,
    private readonly project: RehearsedProject,
    private readonly url: string,
  ) {}

  /** A plain `ssh` to the host, for a shell. */
  public get ssh(): string {
    const { account } = this.project;
    const options = "-F none -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR";
    const address = account.existingMachines()[0]?.addresses[0];
    if (address === undefined) throw new Error("the host exists only after a deploy");
    return `ssh ${options} -i '${account.privateKeyFile}' -p ${account.sshPort} me@${address}`;
  }

  public changeVariable(): void {
    this.setting++;
  }

  public changeSource(): void {
    fs.appendFileSync(join(this.project.project, "web/server.js"), "// changed\n");
  }

  /** Runs our command, or `cdktf` if the words begin with that. It must print the expected text, and exit with the code. */
  public run(args: string, expected = "", code = 0): Promise<Cost> {
    const [first = "", ...rest] = args.split(" ");
    return this.measure(args, expected, async () => {
      const run = await (first === "cdktf"
        ? this.project.cdktf(rest, this.options)
        : this.project.cdktfMesos([first, ...rest], this.options));
      return run.code === code ? { ...run, code: 0 } : run;
    });
  }

  /** Runs a command that needs Ctrl-C, which it gets as soon as it prints that text. */
  public runUntil(args: string, expected: string): Promise<Cost> {
    let interrupt: () => unknown;
    return this.measure(args, expected, async () => {
      const { output } = await this.project.cdktfMesos(args.split(" "), {
        env: this.options.env,
        onStart: (child) => (interrupt = () => child.kill("SIGINT")),
        onLine: (line) => line.includes(expected) && interrupt(),
      });
      return { code: 0, output };
    });
  }

  /** Runs a script of Bash, which must succeed. */
  public shell(script: string): Promise<Cost> {
    const { project, options } = this;
    return this.measure(script, "", () =>
      project.run("bash", ["-eo", "pipefail", "-c", script], project.project, options),
    );
  }

  private get options() {
    const settings = { SERVICES: `${this.services}`, SETTING: `${this.setting}`, RESTIC_PASSWORD: "bench" };
    return { env: { ...urlEnvironment(this.url), ...settings }, onLine: verbose };
  }

  private async measure(what: string, expected: string, run: () => Promise<CommandRun>): Promise<Cost> {
    const [used, began] = [familySec(process.pid), performance.now()];
    const output = await this.workspace.succeed(what, run);
    const seconds = (performance.now() - began) / 1000;
    if (!output.includes(expected)) throw new Error(`${what} must print "${expected}", got:\n${output}`);
    return { seconds, processorSec: familySec(process.pid) - used };
  }
}
