import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { backendOf, DEFAULT_WORKSPACE, localPaths } from "../../stacks/backend";
import { selectedWorkspace } from "../../stacks/data-folder";
import { readStackOrNothing, stackFolder } from "../../stacks/stack-files";
import { StateNotes, writePrivately } from "./notes";
import { type Copy, type Local, versionOf } from "./rules";

/** The local state of a stack. */
export class LocalCopy extends StateNotes {
  /** Name of the copy on the masters. */
  public readonly key: string;
  /** Whether the stack has the local backend. If not, only `key` has a meaning. */
  public readonly isLocal: boolean;
  public readonly stack: string;

  constructor(project: string, stack: string) {
    const folder = stackFolder(project, stack);
    const backend = backendOf(readStackOrNothing(folder));
    const workspace = selectedWorkspace(folder) || DEFAULT_WORKSPACE;
    const { path: file, workspace_dir: others } = localPaths(folder, backend);
    super(workspace === DEFAULT_WORKSPACE ? file : path.join(others, workspace, "terraform.tfstate"));
    this.key = `${workspace}@${stack}`;
    this.isLocal = backend.type === "local";
    this.stack = stack;
  }

  /** Whether Terraform is working on it, or was killed at that. */
  public get isBusy(): boolean {
    return exists(this.lockFile);
  }

  /** Whether an apply in this folder has outdated the copy. */
  public get isPending(): boolean {
    return this.isLocal && exists(`${this.file}.pending`);
  }

  public read(): Local & { readonly text: string } {
    const text = this.textOf("");
    const state = versionOf(text);
    return { text, state, ...this.notes(state?.lineage) };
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
}
