/** A project for our commands and the real Terraform, whose stacks need no provider. */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../simulation/aws/account/eventually";
import { type CommandRun, outputOf } from "../../../simulation/project/command-run";
import { provideTerraform } from "../../../client/terraform/provide-terraform";
import { onTerminal } from "../../support/on-terminal";
import { writeSmallProject } from "../../simulation/rehearsal/small-project";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const COMMAND = join(__dirname, "../../../tools/bin/cdktf-mesos.js");

/** A stack with one resource. A script, which is an asset, records its creation and its end. */
export interface DeclaredStack {
  /** A change of this replaces the resource and the script. */
  readonly version?: string;
  /** Type and options of the backend, as Terraform writes them. */
  readonly backend?: object;
  /** Options of a `CloudBackend`. */
  readonly cloud?: object;
  /** Variables of the script that records its creation. */
  readonly environment?: object;
  /** An earlier stack, whose resource it reads. */
  readonly reads?: string;
  /** A command that runs after the creation. */
  readonly then?: string;
}

const APP = `
const { App, CloudBackend, NamedCloudWorkspace, TerraformAsset, TerraformResource, TerraformStack } = require("cdktf");
const app = new App();
const things = {};
for (const [name, { version = "1", backend, cloud, environment, reads, then = "true" }] of Object.entries(require("./stacks.json"))) {
  const stack = new TerraformStack(app, name);
  const file = __dirname + "/" + name + ".sh";
  require("fs").writeFileSync(file, "echo $1 " + name + " " + version + " >>../../../record");
  const script = "sh " + new TerraformAsset(stack, "Script", { path: file }).path;
  const thing = (things[name] = new TerraformResource(stack, "Thing", { terraformResourceType: "terraform_data" }));
  thing.addOverride("triggers_replace", version);
  if (reads) thing.addOverride("input", things[reads].getStringAttribute("id"));
  thing.addOverride("provisioner", [
    { "local-exec": { command: script + " create && " + then, environment } },
    { "local-exec": { command: script + " destroy", when: "destroy" } },
  ]);
  if (backend) stack.addOverride("terraform.backend", { local: null, ...backend });
  if (cloud) new CloudBackend(stack, { ...cloud, workspaces: new NamedCloudWorkspace(cloud.workspaces.name) });
}
app.synth();
`;

/** Expects a command to fail with this text. */
export const failure = (text: string) => ({ code: 1, output: expect.stringContaining(text) as string });

/** Expects a command to exit with a code, and to print this text. */
export const printing = (text: string, code = 0) => ({ ...failure(text), code });

/** A folder with such a project. */
export class StacksProject {
  /** Variables for all its commands. */
  public env: NodeJS.ProcessEnv = {};
  private readonly temporary = temporaryDirectory();
  public readonly folder = join(this.temporary.directory, "project");
  public readonly remove = this.temporary.remove;

  constructor() {
    provideTerraform();
    writeSmallProject(this.folder, APP);
    const settings = {
      language: "typescript",
      app: "node main.js",
      projectId: "test",
      sendCrashReports: "false",
    };
    writeFileSync(this.path("cdktf.json"), JSON.stringify(settings));
  }

  /** Sets the stacks of the program. */
  public declare(stacks: Readonly<Record<string, DeclaredStack>>): void {
    writeFileSync(this.path("stacks.json"), JSON.stringify(stacks));
  }

  public path(...names: string[]): string {
    return join(this.folder, ...names);
  }

  /** The content of a file; empty if it is missing. */
  public read(name: string): string {
    return existsSync(this.path(name)) ? readFileSync(this.path(name), "utf8") : "";
  }

  /** The resources that were created and destroyed since the last call. */
  public events(): string[] {
    const lines = this.read("record").split("\n").filter(Boolean);
    rmSync(this.path("record"), { force: true });
    return lines;
  }

  /** Starts one of our commands. */
  public start(line: string, env?: NodeJS.ProcessEnv): ChildProcess {
    return this.spawn(process.execPath, [COMMAND, ...line.split(" ")], env);
  }

  /** Runs one of our commands. */
  public run(line: string, env?: NodeJS.ProcessEnv): Promise<CommandRun> {
    return outputOf(this.start(line, env) as never);
  }

  /** Runs another program in the project's folder. */
  public runProgram(program: string, ...args: string[]): Promise<CommandRun> {
    return outputOf(this.spawn(program, args) as never);
  }

  /** Runs a command in a terminal, and answers yes after doing something else. */
  public async confirm(line: string, meanwhile: () => Promise<unknown>): Promise<CommandRun> {
    const child = this.spawn(...onTerminal(process.execPath, COMMAND, ...line.split(" ")));
    let shown = "";
    child.stdout?.on("data", (more: Buffer) => (shown += more.toString()));
    const ended = outputOf(child as never);
    await eventually(() => shown.includes("(yes/no)") || child.exitCode !== null, 240_000);
    await meanwhile().finally(() => child.stdin?.write("yes\n"));
    return ended;
  }

  private spawn(program: string, args: readonly string[], env?: NodeJS.ProcessEnv): ChildProcess {
    const own = { CHECKPOINT_DISABLE: "1", DISABLE_VERSION_CHECK: "1", AWS_EC2_METADATA_DISABLED: "true" };
    return spawn(program, args, { cwd: this.folder, env: { ...process.env, ...own, ...this.env, ...env } });
  }
}

/** Gives each test a new project. */
export function projectForEachTest(use: (project: StacksProject) => void): void {
  let project: StacksProject;
  beforeEach(() => use((project = new StacksProject())));
  afterEach(() => project.remove());
}
