import * as fs from "node:fs";
import * as path from "node:path";
import { stripVTControlCharacters } from "node:util";
import { useFolder } from "../stacks/folder-lock";
import { hasStack, outputFolder, readStack, stackFolder } from "../stacks/stack-files";
import { StackSnapshot } from "../stacks/stack-snapshot";
import type { Template } from "../stacks/template";
import { variableFiles } from "../stacks/variable-files";
import { print } from "../terminal/print";
import { CHANGED_BACKEND, REMOTE_RUNS, UNSAVED_PLAN } from "../terraform/backend-errors";
import { Narrator, printLastLines } from "../terraform/narrator";
import { jsonIn, runTerraform, type TerraformRun } from "../terraform/run-terraform";
import { SafeStop } from "../terraform/safe-stop";

/** Terraform in the folder of a synthesized stack. Once there is one, no other command can synthesize until this process exits. */
export class StackFolder {
  private readonly folder: string;
  private readonly snapshot: StackSnapshot;

  /** @throws Error if the stack was not synthesized, or if Terraform could not save its state during the last deploy */
  constructor(
    private readonly project: string,
    public readonly stack: string,
    private readonly environment: Readonly<Record<string, string>> = {},
    snapshot?: StackSnapshot,
  ) {
    useFolder(outputFolder(project));
    this.folder = stackFolder(project, stack);
    if (!hasStack(this.folder))
      throw new Error(
        `there is no stack ${JSON.stringify(stack)} in ${project}; run npx cdktf-mesos synth first`,
      );
    const unsaved = path.join(this.folder, "errored.tfstate");
    if (fs.existsSync(unsaved)) {
      throw new Error(
        `the last deploy could not save its Terraform state, which is now only in ${path.relative(process.cwd(), unsaved)}; ` +
          "run npx cdktf-mesos synth, which prints the commands that save it",
      );
    }
    this.snapshot = snapshot ?? new StackSnapshot(this.folder);
  }

  /** The same folder, in which Terraform gets these environment variables too. */
  public withEnvironment(environment: Readonly<Record<string, string>>): StackFolder {
    return new StackFolder(this.project, this.stack, environment, this.snapshot);
  }

  /** What it declares. */
  public get template(): Template {
    return readStack(this.folder);
  }

  /** Whether it has services, which new masters must get too. */
  public get hasServices(): boolean {
    return JSON.stringify(this.template).includes("/bin/start-service");
  }

  /**
   * Runs a Terraform command, and prints its progress.
   *
   * @throws Error if it fails, after the end of its output
   */
  public async run(...args: string[]): Promise<void> {
    const narrator = new Narrator(print);
    const { code } = await this.start(args, (line) => narrator.hear(line));
    if (code === 0) return;
    printLastLines(narrator, print);
    throw new Error(`terraform ${args[0]} failed in ${this.stack}, see above`);
  }

  /**
   * Runs a command, and returns what it writes to its standard output. Warnings are not part of it.
   *
   * @throws Error with the end of all that it wrote, if it fails
   */
  public async read(...args: string[]): Promise<string> {
    const all: string[] = [];
    const { code, output } = await this.start(args, (line) => all.push(line));
    if (code === 0) return output.join("\n");
    const says = (error: RegExp) => all.some((line) => error.test(line));
    if (says(UNSAVED_PLAN)) throw new Error(`${this.stack}: ${REMOTE_RUNS}`);
    if (says(CHANGED_BACKEND)) {
      throw new Error(
        `${this.stack}: the backend that keeps the state has changed; undo that change, or run npx cdktf-mesos deploy --migrate-state first`,
      );
    }
    const end = stripVTControlCharacters(all.slice(-30).join("\n"));
    throw new Error(`terraform ${args[0]} failed in ${this.stack}:\n${end}`);
  }

  /**
   * Reads a saved plan or, without one, the state.
   *
   * @throws Error if Terraform fails
   */
  public async show<T>(...planFile: string[]): Promise<T> {
    return jsonIn<T>((await this.read("show", "-json", ...planFile)).split("\n"));
  }

  private async start(
    [command = "", ...rest]: readonly string[],
    onLine: (line: string) => void,
  ): Promise<TerraformRun> {
    const { folder, environment } = this;
    const changes = ["plan", "apply"].includes(command);
    const files = changes ? variableFiles(this.project) : [];
    const args = [command, ...files.map((file) => `-var-file=${file}`), ...rest];
    if (changes) this.snapshot.requireUnchanged();
    const stop = new SafeStop();
    const onStart = (pid: number) => void (command === "apply" && (stop.applying = pid));
    const run = await runTerraform(args, {
      folder,
      environment,
      signal: stop.signal,
      onLine,
      onStart,
    }).finally(() => stop.end());
    if (stop.signal.aborted)
      throw new Error(`stopped in terraform ${command}; to continue, run this command again`);
    return run;
  }
}
