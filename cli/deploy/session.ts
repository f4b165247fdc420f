import { StateCopies } from "../../client/cluster/state-copy";
import { openCopies } from "../../client/cluster/state-copy/current-states";
import { bringBack, setAside } from "../../client/stacks/known-stacks";
import { type ListedStack, readManifest } from "../../client/stacks/manifest";
import { projectEnvironments, stackFolder } from "../../client/stacks/stack-files";
import { progress } from "../../client/terminal/print";
import { isMereInterrupt, SafeStop } from "../../client/terraform/safe-stop";
import { isPreview } from "../../lib/contracts/environment-format";
import { chosenStacks } from "./chosen-stacks";
import { explained } from "./failure";
import { type RemovedStack, removedStacks } from "./removed-stacks";
import { StackRunner, type TerraformOptions } from "../../client/terraform/stack-runner";
import { checkVariables } from "../../client/terraform/variables";

/** Options that `deploy`, `diff` and `destroy` share. */
export interface SessionOptions extends TerraformOptions {
  readonly skipSynth?: boolean;
  /** Whether the states move to a changed backend. */
  readonly migrateState?: boolean;
  /** Whether Terraform's own plan and progress are printed. */
  readonly verbose?: boolean;
}

/** Options that the command sets, not the user. */
interface OwnOptions {
  /** Whether it destroys the stacks, and so takes the names of those that have left the program. */
  readonly destroys?: boolean;
  /** Whether it changes nothing, and so needs no lock. */
  readonly onlyPlans?: boolean;
  /** The stacks that the command line means, if it also names services. */
  readonly stacks?: readonly string[];
}

/** A synthesized project, for the time of one command. */
export interface Session {
  readonly project: string;
  /** All its stacks, in the order of their dependencies. */
  readonly all: readonly ListedStack[];
  /** The stacks that the command line names, in that order. */
  readonly chosen: readonly ListedStack[];
  /** Deployed stacks that have left the program. */
  readonly removed: readonly RemovedStack[];
  /** The runner of a stack. */
  readonly runnerOf: (stack: ListedStack) => StackRunner;
  readonly stop: SafeStop;
  /** Uploads the states and releases the lock in the background, for work that only reads from here on. */
  readonly endChanges: () => void;
}

/**
 * Does a command's work on the synthesized project in the current folder. After Ctrl-C, SIGTERM or SIGHUP, the work must end
 * soon; its error is then dropped, and the exit code is that of the signal.
 *
 * @param afterStop the last text that is printed then
 */
export async function inSession(
  names: readonly string[],
  options: SessionOptions & OwnOptions,
  afterStop: string | (() => string),
  work: (session: Session) => Promise<void>,
): Promise<void> {
  const project = process.cwd();
  const all = readManifest(project);
  using stop = new SafeStop();
  const runners = new Map<string, StackRunner>();
  const broughtBack: string[] = [];
  const runnerOf = ({ name }: ListedStack): StackRunner => {
    const isRemoved = !all.some((stack) => stack.name === name);
    if (isRemoved) {
      broughtBack.push(stackFolder(project, name));
      bringBack(stackFolder(project, name));
    }
    const runner = runners.get(name) ?? new StackRunner(project, name, { ...options, isRemoved });
    runners.set(name, runner);
    return runner;
  };
  let copies: StateCopies | undefined;
  let closed: Promise<void> | undefined;
  // A failure is thrown at the end, when this is awaited.
  const endChanges = (): void =>
    void (closed ??= copies?.save().finally(() => copies?.close()))?.catch(() => undefined);
  try {
    const removed = await removedStacks(project, all, stop.signal);
    const named = removed.filter(
      ({ name, canDestroy }) => options.destroys && canDestroy && names.includes(name),
    );
    for (const stack of removed) if (!named.includes(stack)) stack.notice.forEach(progress);
    const chosen = chosenStacks(all, options.stacks ?? names, named, projectEnvironments(project)?.names);
    const chosenNames = chosen.map(({ name }) => name);
    copies = new StateCopies(project, chosenNames, options);
    const environment = projectEnvironments(project)?.chosen ?? "";
    if (options.destroys && isPreview(environment)) copies.closing = environment;
    await openCopies(copies, options.onlyPlans ? "plan" : "change", options);
    stop.signal.throwIfAborted();
    // now, so that they notice every later synth
    const templates = chosen.map((stack) => runnerOf(stack).template);
    checkVariables(options, templates);
    await work({ project, all, chosen, removed, runnerOf, stop, endChanges });
    endChanges();
  } catch (error) {
    if (!isMereInterrupt(stop.signal, error)) throw explained(error, { project, names, options });
    progress(typeof afterStop === "string" ? afterStop : afterStop());
    process.exitCode = stop.exitCode;
  } finally {
    for (const runner of runners.values()) runner.discardPlan();
    broughtBack.forEach(setAside);
    await (closed ?? copies?.close());
  }
}
