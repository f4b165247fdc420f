import * as fs from "node:fs";
import { join } from "node:path";
import { checkOutRelease } from "../../development/package/extract-commit";
import { type CommandRun, outputOf } from "../../simulation/project/command-run";
import { boxImage } from "../cycle/containers/box-image";
import { KeptProject } from "../simulation/kept-project";
import { createProject } from "./sources";

/**
 * Starts a rehearsal that builds images, and is kept.
 *
 * @param directory a folder with the folder `project`
 * @param commit whose library and commands are tested, instead of those in the work tree
 * @returns it, and the path of the program `cdktf-mesos`
 */
export async function rehearse(
  directory: string,
  commit?: string,
  variables: NodeJS.ProcessEnv = {},
): Promise<{ kept: KeptProject; program: string }> {
  const project = join(directory, "project");
  const product = commit ? join(directory, "product") : join(__dirname, "../..");
  if (commit) {
    fs.mkdirSync(product);
    checkOutRelease(product, commit, ["tools"]);
    fs.unlinkSync(join(project, "node_modules/cdktf-mesos/lib"));
    fs.symlinkSync(join(product, "lib"), join(project, "node_modules/cdktf-mesos/lib"));
  }
  const storage = join(directory, "storage.conf");
  fs.writeFileSync(
    storage,
    `[storage]\ndriver = "vfs"\ngraphroot = "${directory}/images"\nrunroot = "${directory}/run"\n`,
  );
  const program = join(product, "tools/bin/cdktf-mesos.js");
  const env = { CDKTF_MESOS_BUILDER: "buildah", CONTAINERS_STORAGE_CONF: storage, ...variables };
  return { kept: await KeptProject.run([program, "rehearse", "--keep"], project, env), program };
}

/** The second shell of a rehearsal of the shop. */
export class Terminal {
  /** @param directory an empty folder */
  public static async open(directory: string, commit?: string): Promise<Terminal> {
    const project = join(directory, "project");
    await boxImage(directory);
    createProject(project, join(directory, "root"));
    const { kept, program } = await rehearse(directory, commit);
    return new Terminal(kept, project, program);
  }

  /** The commands and their output. */
  public readonly transcript: string[] = [];

  private constructor(
    public readonly kept: KeptProject,
    public readonly project: string,
    private readonly program: string,
  ) {}

  /**
   * Runs a command, and confirms its plan.
   *
   * @param words those after `npx cdktf-mesos`
   * @param interruptAt number of the line of output at which Ctrl-C is pressed
   */
  public async run(words: string, interruptAt?: number): Promise<CommandRun> {
    const line = words.replace(/^(?:deploy|recover)\b.*/, "$& --auto-approve");
    const child = this.kept.startShell(
      `exec '${process.execPath}' '${this.program}' ${line}`,
      interruptAt !== undefined,
    );
    this.record(`$ npx cdktf-mesos ${line}`);
    let count = 0;
    const run = await outputOf(child, (text) => {
      this.record(text);
      if (++count !== interruptAt || child.pid === undefined || child.exitCode !== null) return;
      this.record("^C");
      process.kill(-child.pid, "SIGINT");
    });
    this.record(`(exit code ${run.code})`);
    return run;
  }

  private record(line: string): void {
    this.transcript.push(line);
    if (process.env.VERBOSE) process.stderr.write(`    ${new Date().toISOString().slice(11, 19)} ${line}\n`);
  }
}
