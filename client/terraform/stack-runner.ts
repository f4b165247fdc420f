import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { checkSecrets } from "./secret-checks";
import { exists } from "../../lib/contracts/existence";
import { BUILDS_VARIABLE } from "../../lib/contracts/deploy-provisioners";
import { EVENTS_VARIABLE } from "../../machines/protocol/provisioner-events";
import { ownPrompt } from "../ssh-keys/ensure-in-agent";
import { synthesizeOnce } from "../stacks/current-stacks";
import { isInitialized } from "../stacks/data-folder";
import { useFolder } from "../stacks/folder-lock";
import { hasStack, outputFolder, readStack, stackFolder } from "../stacks/stack-files";
import { watchStack } from "../stacks/stack-snapshot";
import { allLocalProvisionersOf, allResourcesOf, provisionerInput, type Template } from "../stacks/template";
import { inVariantFolder } from "../stacks/variant-folder";
import { progress } from "../terminal/print";
import { CHANGED_BACKEND, REMOTE_REFUSAL } from "./backend-errors";
import { terraformIn } from "./provide-terraform";
import { decomposedSecrets } from "./exact-secrets";
import { existingResources, hasChanges, type Plan, type StateResource } from "./plan";
import { jsonIn, type RunOptions, runTerraform, TerraformFailure, type TerraformRun } from "./run-terraform";
import { untilStopped } from "./safe-stop";
import { agentEnvironment } from "./stack-agent";
import { variableArguments, type VariableOptions } from "./variables";

/** Options for Terraform from the command line. */
export interface TerraformOptions extends VariableOptions {
  /**
   * Number of resources on which Terraform works at once.
   *
   * @default - 40, and one more for each script that a plan runs, up to 128
   */
  readonly parallelism?: number;
}

export interface RunnerOptions extends TerraformOptions {
  /** More environment variables for Terraform. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Whether the stack has left the program. */
  readonly isRemoved?: boolean;
}

export interface PlanScope {
  /** The only resources to plan, with those that they need. */
  readonly targets?: readonly string[];
  /** Resources to replace, even if they have not changed. */
  readonly replaced?: readonly string[];
}

/** The plan of a stack. */
export interface PlannedStack {
  readonly name: string;
  /** Folder in which Terraform runs for it. */
  readonly folder: string;
  readonly template: Template;
  /** Undefined if nothing would change. */
  readonly plan?: Plan;
  /** Terraform's own account of the plan, with its warnings. */
  readonly lines: readonly string[];
}

type StackRun = Omit<RunOptions, "folder">;

/** Exit code of `plan -detailed-exitcode` if something would change. */
const CHANGES = 2;

/** Terraform and OpenTofu name this command in each error that it fixes: a new backend, provider, version or module. Only `show` does not. */
const NEEDS_INIT = /\b(?:terraform|tofu)\s+init\b|Failed to load plugin schemas/;

/** With Terraform's default of 10, services that wait for each other would start in waves. Each script takes some memory. */
const PARALLELISM = { least: 40, most: 128 };

const PLAIN = ["-input=false", "-no-color"];

/** The last `init` that was begun. One runs at a time, because a plugin cache is not safe for several at once. */
let lastInit: Promise<unknown> = Promise.resolve();

/**
 * Runs Terraform for a synthesized stack: it reads the state, makes a plan, and applies exactly that plan.
 * Its methods throw `TerraformFailure`, and those without a `signal` an Error after Ctrl-C.
 */
export class StackRunner {
  /**
   * The runner for a command outside of a deploy's session. It synthesizes the project, unless this process has done or skipped that.
   * No other command can synthesize until this process exits.
   *
   * @throws Error if the synth fails or lacks the stack, or if Terraform could not save its state during the last deploy
   */
  public static open(project: string, name: string, options: RunnerOptions = {}): StackRunner {
    synthesizeOnce(project);
    useFolder(outputFolder(project));
    const folder = stackFolder(project, name);
    if (!hasStack(folder)) throw new Error(`there is no stack ${JSON.stringify(name)} in ${project}`);
    const unsaved = path.join(folder, "errored.tfstate");
    if (exists(unsaved)) {
      throw new Error(
        `the last deploy could not save its Terraform state, which is now only in ${path.relative(process.cwd(), unsaved)}; ` +
          `save it, and then delete that file: ${terraformIn(folder)} state push errored.tfstate`,
      );
    }
    return new StackRunner(project, name, options);
  }

  public readonly folder: string;
  public readonly template: Template;
  private planFolder?: string;
  private variantFolder?: string;
  private agent?: Record<string, string>;
  private isInitDone = false;
  private isMoving = false;

  constructor(
    private readonly project: string,
    public readonly name: string,
    private readonly options: RunnerOptions = {},
    private readonly requireUnchanged = watchStack(path.resolve(stackFolder(project, name))),
  ) {
    this.folder = path.resolve(stackFolder(project, name));
    this.template = readStack(this.folder);
  }

  /** A runner of the same stack, whose Terraform gets these environment variables too. */
  public withEnvironment(more: Readonly<Record<string, string>>): StackRunner {
    const environment = { ...this.options.environment, ...more };
    return new StackRunner(this.project, this.name, { ...this.options, environment }, this.requireUnchanged);
  }

  /** Whether it has services, which new masters must get too. */
  public get hasServices(): boolean {
    return allResourcesOf(this.template).some(
      ({ args }) => provisionerInput(args, "install-service") !== undefined,
    );
  }

  /** The names of its sensitive variables whose values have decomposed letters. */
  public get decomposedSecrets(): string[] {
    return decomposedSecrets(this.template, this.settings(0), process.env);
  }

  /**
   * Runs a command that changes nothing, after `init` if that is needed.
   *
   * @returns the lines of its standard output
   */
  public read(command: string, ...rest: string[]): Promise<readonly string[]> {
    return untilStopped(command, async ({ signal }) => {
      const run = await this.runAfterInit([command, ...rest], signal);
      if (run.code !== 0) throw new TerraformFailure(this.name, command, run);
      return run.output;
    });
  }

  /** Reads the resources in the state, without data sources. */
  public async state(): Promise<StateResource[]> {
    return existingResources({ prior_state: jsonIn(await this.read("show", "-json", "-no-color")) });
  }

  /** Makes a plan outside of a session, calls `use` with it, and discards it afterwards. */
  public async withPlan<T>(
    { targets, replaced }: PlanScope,
    use: (planned: PlannedStack) => T | Promise<T>,
  ): Promise<T> {
    try {
      return await use(
        await untilStopped("plan", ({ signal }) => this.plan(false, signal, targets, replaced)),
      );
    } finally {
      this.discardPlan();
    }
  }

  /** Deletes the file of the last plan. */
  public discardPlan(): void {
    if (this.planFolder !== undefined) fs.rmSync(this.planFolder, { recursive: true, force: true });
    this.planFolder = undefined;
  }

  /**
   * Runs `init` if it has never run here, or not since the states were moved.
   *
   * @returns whether it was needed
   */
  public async prepare(signal: AbortSignal): Promise<boolean> {
    if (!isInitialized(this.folder) || this.isMoving) await this.init(signal);
    return this.isInitDone;
  }

  /**
   * Runs `init`, to find out whether the states are still in a former backend.
   *
   * @throws TerraformFailure if it fails for another reason
   */
  public async hasNewBackend(signal: AbortSignal): Promise<boolean> {
    await this.init(signal).catch((error: unknown) => {
      if (!(error instanceof TerraformFailure && CHANGED_BACKEND.test(error.message))) throw error;
      this.isMoving = true;
    });
    return this.isMoving;
  }

  /**
   * Tries whether a workspace in HCP Terraform runs remotely although it must not. It then fails before it plans anything.
   *
   * @throws TerraformFailure if it does
   */
  public async refuseRemoteRuns(signal: AbortSignal): Promise<void> {
    const { backend, cloud } = this.template.terraform ?? {};
    if ((cloud ?? backend?.remote) === undefined || this.mayRunRemotely()) return;
    const nothing = ["-refresh=false", "-lock=false", "-parallelism=1", "-target=terraform_data.none"];
    const run = await this.runAfterInit(["plan", ...PLAIN, `-out=${this.planFile}`, ...nothing], signal);
    if (REMOTE_REFUSAL.test(run.errors.join(" "))) throw new TerraformFailure(this.name, "plan", run);
  }

  /**
   * Makes a plan. It runs `init` only if Terraform asks for it.
   *
   * @param targets the only resources to plan, with those that they need
   * @param replaced resources to replace, even if they have not changed
   */
  public async plan(
    destroys: boolean,
    signal: AbortSignal,
    targets: readonly string[] = [],
    replaced: readonly string[] = [],
  ): Promise<PlannedStack> {
    const { name, folder, template, planFile } = this;
    const args = ["plan", ...PLAIN, "-detailed-exitcode", `-out=${planFile}`, ...this.settings(0)];
    args.push(...targets.map((address) => `-target=${address}`));
    args.push(...replaced.map((address) => `-replace=${address}`));
    if (destroys) args.push("-destroy");
    else checkSecrets(template, args, process.env);
    let run = await this.runAfterInit(args, signal);
    // The stacks that it reads drop the outputs for it when it leaves the program. Its own state still has their values.
    if (run.code === 1 && destroys && /remote[_ ]state/.test(run.errors.join(" ")) && this.options.isRemoved)
      run = await this.runAfterInit([...args, "-refresh=false"], signal);
    this.requireUnchanged();
    if (run.code !== 0 && run.code !== CHANGES) throw new TerraformFailure(name, "plan", run);
    const unchanged = { name, folder, template, lines: run.output };
    // A wrapper around Terraform may turn the exit code for changes into 0. Reading the plan takes seconds.
    if (run.code === 0 && run.output.some((line) => line.startsWith("No changes. "))) return unchanged;
    const { output } = await this.run(["show", "-json", planFile], { signal });
    const shown = jsonIn<Plan>(output);
    return run.code === CHANGES || hasChanges(shown) ? { ...unchanged, plan: shown } : unchanged;
  }

  /** Makes a plan from a changed copy of the stack. A saved plan contains its configuration, so `apply` needs no copy. */
  public async planVariant(
    template: Template,
    { targets, replaced }: PlanScope,
    signal: AbortSignal,
  ): Promise<PlannedStack> {
    await this.prepare(signal);
    return inVariantFolder(this.folder, template, async (folder) => {
      this.variantFolder = folder;
      try {
        return { ...(await this.plan(false, signal, targets, replaced)), template };
      } finally {
        this.variantFolder = undefined;
      }
    });
  }

  /**
   * Gets the SSH keys for `apply` that Terraform cannot read. It may ask for passphrases, so call it before progress is drawn.
   *
   * @throws Error if a key is in no ssh-agent, and cannot be unlocked
   */
  public async unlockKeys({ resource_changes: changes = [] }: Plan): Promise<void> {
    this.agent ??= await agentEnvironment(this.template, {
      args: variableArguments(this.project, this.template, this.options),
      destroys: changes.every(({ change }) => change.actions.join() === "delete"),
      prompt: ownPrompt(),
    });
  }

  /**
   * Applies the last plan. Terraform refuses it if the state has changed since.
   *
   * @throws TerraformFailure, also after an interrupt; Error if another synth has changed the stack
   */
  public async apply({ resource_changes: changes = [] }: Plan, options: StackRun): Promise<void> {
    this.requireUnchanged();
    const scripts = changes.filter(
      ({ address, change }) => /\bnull_resource\./.test(address) && change.actions[0] !== "no-op",
    );
    await this.unlockKeys({ resource_changes: changes });
    const builds = changes.some(({ change }) =>
      change.actions.some((one) => one === "create" || one === "update"),
    );
    const forProvisioners = { [EVENTS_VARIABLE]: "json", [BUILDS_VARIABLE]: `${builds}` };
    const environment = { ...this.options.environment, ...this.agent, ...forProvisioners };
    // a plan does not store ephemeral variables
    await this.run(["apply", ...PLAIN, ...this.settings(scripts.length), this.planFile], {
      environment,
      ...options,
    });
  }

  /** A plan has the values of variables, so it is in a folder that no other user can read. */
  private get planFile(): string {
    this.planFolder ??= fs.mkdtempSync(path.join(os.tmpdir(), "cdktf-mesos-plans-"));
    return path.join(this.planFolder, this.name);
  }

  private start(args: readonly string[], options: StackRun): Promise<TerraformRun> {
    const { folder, variantFolder } = this;
    // The files that `init` writes must outlast the copy.
    const chdir = variantFolder === undefined || args[0] === "init" ? [] : [`-chdir=${variantFolder}`];
    return runTerraform([...chdir, ...args], { environment: this.options.environment, ...options, folder });
  }

  private async runAfterInit(args: readonly string[], signal: AbortSignal): Promise<TerraformRun> {
    await this.prepare(signal);
    const run = await this.start(args, { signal });
    if (run.code !== 1 || this.isInitDone || !NEEDS_INIT.test(run.errors.join(" "))) return run;
    await this.init(signal);
    return this.start(args, { signal });
  }

  private async init(signal: AbortSignal): Promise<void> {
    if (this.isInitDone) return;
    const args = ["init", ...PLAIN];
    const queued = lastInit.then(async () => {
      progress(`${this.name}: running terraform init, which may download providers`);
      const run = await this.start(args, { signal });
      if (run.code === 0) return;
      // the lock file has a version of a provider that the stack no longer allows
      if (!run.errors.join(" ").includes("-upgrade")) throw new TerraformFailure(this.name, "init", run);
      await this.run([...args, "-upgrade"], { signal });
    });
    lastInit = queued.catch(() => undefined);
    await queued;
    this.isInitDone = true;
  }

  /** Our provisioners need this computer's SSH key, and the backend `remote` cannot save the plan of a remote run. */
  private mayRunRemotely(): boolean {
    return this.template.terraform?.cloud !== undefined && allLocalProvisionersOf(this.template).length === 0;
  }

  private settings(scripts: number): string[] {
    // A remote run refuses the option, which stops it for all other stacks.
    const isDecided =
      this.mayRunRemotely() ||
      Object.entries(process.env).some(
        ([name, value]) => name.startsWith("TF_CLI_ARGS") && value?.includes("-parallelism"),
      );
    const { parallelism = isDecided ? undefined : Math.min(PARALLELISM.least + scripts, PARALLELISM.most) } =
      this.options;
    return [
      ...(parallelism === undefined ? [] : [`-parallelism=${parallelism}`]),
      ...variableArguments(this.project, this.template, this.options),
    ];
  }

  private async run(args: readonly string[], options: StackRun): Promise<TerraformRun> {
    const run = await this.start(args, options);
    if (run.code !== 0) throw new TerraformFailure(this.name, args[0] ?? "", run);
    return run;
  }
}
