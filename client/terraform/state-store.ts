import { randomUUID } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import {
  type Backend,
  DEFAULT_WORKSPACE,
  localPaths,
  localStateFiles,
  readStateFile,
  type State,
} from "../stacks/backend";
import { BACKEND_RECORD, dataFolder, selectedWorkspace } from "../stacks/data-folder";
import type { Block } from "../stacks/template";
import { jsonIn, runTerraform, TerraformFailure, type TerraformRun } from "./run-terraform";

export interface StateStoreOptions {
  /** Folder of the stack, in which relative paths begin. It need not exist. */
  readonly folder: string;
  readonly backend: Backend;
  /** OpenTofu's settings that encrypt the states. */
  readonly encryption?: Block;
  /** Whether it is a former backend, to which `-backend-config` in `TF_CLI_ARGS` does not apply. */
  readonly isFormer?: boolean;
  readonly signal: AbortSignal;
}

/** Backends that keep the lineage of their first state, or refuse to change it afterwards. */
const OWN_LINEAGE = ["local", "remote", "cloud"];

/**
 * The states in a backend. Terraform reaches them from a temporary folder that has only the backend, so it needs no providers.
 * Its methods throw `TerraformFailure`.
 */
export class StateStore {
  private scratch?: string;

  constructor(private readonly options: StateStoreOptions) {}

  /** Reads the state of each workspace that has one. */
  public async read(): Promise<Map<string, State>> {
    const { folder, backend } = this.options;
    const files = backend.type === "local" ? localStateFiles(folder, backend) : undefined;
    const states = new Map<string, State>();
    // only those that exist, because Terraform creates any other when it reads it
    for (const workspace of files?.keys() ?? (await this.workspaces()) ?? [DEFAULT_WORKSPACE]) {
      const file = files?.get(workspace);
      const state = (file === undefined ? undefined : readStateFile(file)) ?? (await this.pull(workspace));
      if (state !== undefined) states.set(workspace, state);
    }
    return states;
  }

  /** Lists the workspaces; undefined if the backend supports only one state. */
  public async workspaces(): Promise<string[] | undefined> {
    const run = await this.attempt(["workspace", "list"]);
    if (run.errors.join(" ").includes("workspaces not supported")) return undefined;
    return this.checked("workspace list", run).flatMap((line) => /^[* ] (\S+)$/.exec(line)?.[1] ?? []);
  }

  /**
   * Writes a state. Terraform locks the one that is there, and refuses to replace another lineage or a newer serial.
   *
   * @param isFirst whether the workspace has no state yet
   */
  public async write(workspace: string, state: State, isFirst: boolean): Promise<void> {
    const push = async (pushed: State) =>
      this.checked(
        "state push",
        await this.attempt(["state", "push", "-"], workspace, JSON.stringify(pushed)),
      );
    // Terraform gives the first state in a remote backend a new lineage, so that other copies of it would look unrelated.
    // See PersistState in its internal/states/remote/state.go.
    if (isFirst && !OWN_LINEAGE.includes(this.options.backend.type))
      await push({ ...state, lineage: randomUUID(), serial: 0, outputs: {}, resources: [] });
    await push(state);
  }

  /** Makes Terraform use this backend in the stack's folder. Unlike `init -reconfigure`, this never copies a local workspace. */
  public async select(): Promise<void> {
    const { folder, backend } = this.options;
    const made = path.join(await this.connect(), ".terraform", BACKEND_RECORD);
    const record = JSON.parse(fs.readFileSync(made, "utf8")) as { backend: object };
    // with the paths as the stack has them
    if (backend.type === "local") record.backend = backend;
    fs.mkdirSync(dataFolder(folder), { recursive: true });
    fs.writeFileSync(path.join(dataFolder(folder), BACKEND_RECORD), JSON.stringify(record, undefined, 2));
  }

  /** Removes the temporary folder. */
  public [Symbol.dispose](): void {
    if (this.scratch !== undefined) fs.rmSync(this.scratch, { recursive: true, force: true });
  }

  private async pull(workspace: string): Promise<State | undefined> {
    const output = this.checked("state pull", await this.attempt(["state", "pull"], workspace));
    const state = output.some((line) => line.startsWith("{")) ? jsonIn<State>(output) : undefined;
    // for a missing state, some versions print an empty one without a lineage
    return state?.lineage ? state : undefined;
  }

  private async connect(): Promise<string> {
    if (this.scratch !== undefined) return this.scratch;
    const { folder, backend, encryption } = this.options;
    const { type, config } = backend;
    // beside the stack's folder, so that relative paths to files of the project stay the same
    this.scratch = fs.mkdtempSync(path.join(path.dirname(folder), ".states-"));
    const options = type === "local" ? localPaths(folder, backend) : config;
    const terraform = {
      ...(type === "cloud" ? { cloud: config } : { backend: { [type]: options } }),
      encryption,
    };
    fs.writeFileSync(path.join(this.scratch, "main.tf.json"), JSON.stringify({ terraform }));
    const init = (workspace?: string) => this.attempt(["init", "-input=false"], workspace);
    const [run, selected] = [await init(), selectedWorkspace(folder)];
    // some backends have no default workspace
    this.checked("init", run.code !== 0 && selected !== undefined ? await init(selected) : run);
    return this.scratch;
  }

  private async attempt(args: readonly string[], workspace = "", input?: string): Promise<TerraformRun> {
    const { signal, isFormer } = this.options;
    const environment = {
      TF_DATA_DIR: ".terraform",
      TF_WORKSPACE: workspace,
      // Terraform inserts these after the subcommand
      TF_CLI_ARGS: "-no-color",
      TF_CLI_ARGS_state_push: "",
      ...(isFormer && { TF_CLI_ARGS_init: "" }),
    };
    return runTerraform(args, { folder: await this.connect(), environment, signal, input });
  }

  private checked(command: string, run: TerraformRun): readonly string[] {
    if (run.code === 0) return run.output;
    // a part of a state must not get into a message
    throw new TerraformFailure(path.basename(this.options.folder), command, { ...run, output: [] });
  }
}

/** Reads the states in a backend, by workspace. */
export async function readStates(options: StateStoreOptions): Promise<Map<string, State>> {
  using store = new StateStore(options);
  return await store.read();
}
