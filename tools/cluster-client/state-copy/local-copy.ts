/**
 * The local state of a stack, and our notes beside it. `guard-masters` in the library uses them too.
 *
 * - `.synced` has the revision and the digest of the copy that this folder has last fetched or uploaded.
 * - `.pending` has a line for each mark that it has set since, which begins with the token.
 * - `.refused` has the lineage and the serial before a plain apply that was refused.
 */
import * as fs from "node:fs";
import * as path from "node:path";
import { backendOf, DEFAULT_WORKSPACE, localPaths } from "../../stacks/backend";
import { selectedWorkspace } from "../../stacks/data-folder";
import { readStackOrNothing, stackFolder } from "../../stacks/stack-files";
import { type Copy, type Local, versionOf } from "./rules";

export class LocalCopy {
  /** Name of the copy on the masters. */
  public readonly key: string;
  /** Whether the stack has the local backend. If not, only `key` has a meaning. */
  public readonly isLocal: boolean;
  public readonly file: string;

  constructor(
    project: string,
    public readonly stack: string,
  ) {
    const folder = stackFolder(project, stack);
    const backend = backendOf(readStackOrNothing(folder));
    const workspace = selectedWorkspace(folder) || DEFAULT_WORKSPACE;
    const { path: file, workspace_dir: others } = localPaths(folder, backend);
    this.key = `${workspace}@${stack}`;
    this.isLocal = backend.type === "local";
    this.file = workspace === DEFAULT_WORKSPACE ? file : path.join(others, workspace, "terraform.tfstate");
  }

  /** Whether Terraform is working on it, or was killed at that. */
  public get isBusy(): boolean {
    return fs.existsSync(path.join(path.dirname(this.file), `.${path.basename(this.file)}.lock.info`));
  }

  /** Whether an apply in this folder has outdated the copy. */
  public get isPending(): boolean {
    return this.isLocal && fs.existsSync(`${this.file}.pending`);
  }

  public read(): Local & { readonly text: string } {
    const text = this.textOf("");
    const state = versionOf(text);
    const [revision, digest] = this.textOf(".synced").trim().split(" ");
    const [lineage, serial] = this.textOf(".refused").split(" ");
    return {
      text,
      state,
      synced: digest === undefined ? undefined : { revision: Number(revision), digest },
      tokens: this.textOf(".pending").match(/^\S+/gm) ?? [],
      refusedAt: lineage === state?.lineage ? Number(serial) : undefined,
    };
  }

  /** Saves a state that is about to be replaced, here or on the masters, and returns the path for people. */
  public backUp(text: string, successor?: Copy): string {
    // States that the masters have had would pile up, one for each deploy of a colleague.
    const { digest, serial = 0 } = versionOf(text) ?? {};
    const isRoutine = this.textOf(".synced").includes(` ${digest}`) && serial < (successor?.serial ?? 0);
    const file = `${this.file}.${isRoutine ? "last" : Date.now()}.backup`;
    writePrivately(file, text);
    return path.relative(".", file);
  }

  public noteToken(token: string): void {
    writePrivately(`${this.file}.pending`, `${this.textOf(".pending")}${token}\n`);
    fs.rmSync(`${this.file}.refused`, { force: true });
  }

  /** Notes that the masters have this copy, or that they are no nodes. */
  public noteSynced(copy?: Copy): void {
    const line = copy && `${copy.revision} ${copy.digest}\n`;
    if (line !== undefined && line !== this.textOf(".synced")) writePrivately(`${this.file}.synced`, line);
    for (const note of ["pending", "refused"]) fs.rmSync(`${this.file}.${note}`, { force: true });
  }

  private textOf(ending: string): string {
    return fs.existsSync(this.file + ending) ? fs.readFileSync(this.file + ending, "utf8") : "";
  }
}

/** Writes a file that only its owner can read, in one step. */
export function writePrivately(link: string, text: string): void {
  const file = fs.existsSync(link) ? fs.realpathSync(link) : link;
  const draft = `${file}.${process.pid}`;
  fs.mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
  try {
    fs.writeFileSync(draft, text, { mode: 0o600, flush: true });
    fs.renameSync(draft, file);
  } finally {
    fs.rmSync(draft, { force: true });
  }
}
