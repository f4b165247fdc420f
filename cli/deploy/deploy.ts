import { withPins } from "../../client/cluster/pins";
import { refuseUnfinishedRecovery } from "../../client/cluster/state-copy";
import { projectEnvironments } from "../../client/stacks/stack-files";
import { loadMigration } from "../migration";
import { COMMAND, progress } from "../../client/terminal/print";
import { shellWord } from "../../lib/contracts/shell-word";
import { applyPlan, type ApplyOptions, confirm, showPlan } from "./apply";
import { withEnvironment } from "../../client/cluster/command-advice";
import { type Choice, readChoice } from "./chosen-services";
import { commandLine } from "./failure";
import { withLosses } from "./failure/lost-hosts";
import { JobCapacity } from "./job-capacity";
import { checkImages } from "./missing-images";
import { moveStates } from "./move-states";
import { ofOtherProfiles, refuseMoreThanTasks, withOtherProfiles } from "./other-profiles";
import { needsMigration, type PlanOptions, StackPlanner } from "./plan-stack";
import { applyPreparedFirst, type PlanActions } from "./prepare-first";
import { Results } from "./progress/results";
import { withPromotion } from "./promotion";
import { restartFollowers } from "./pull/followers";
import { checkServices, type DeployedStack } from "./service-check";
import { inSession, type Session } from "./session";
import { TerraformFailure } from "../../client/terraform/run-terraform";
import type { PlannedStack, StackRunner } from "../../client/terraform/stack-runner";
import type { DeployPlan } from "./summary";

const AFTER_STOP =
  "stopped; Terraform has written its state. If the update of a service has begun, the masters finish it, or roll it back if it fails.";

export interface DeployOptions extends ApplyOptions, PlanOptions {
  readonly skipUrlCheck?: boolean;
  /** Whether `run` has started it, for a service of another profile. Nobody confirms that plan. */
  readonly forRun?: boolean;
  /** For a command that has asked already: whether a plan goes beyond what the user has confirmed. */
  readonly needsQuestion?: (planned: PlannedStack) => boolean;
  /** Whether a plan that needs no question is not shown either. */
  readonly showsOnlyQuestions?: boolean;
}

/**
 * Deploys stacks, one after another. The plan of a stack may depend on the outputs of those before it, so each is confirmed by itself.
 *
 * @param names of stacks, services or jobs; none means all
 */
export async function deploy(names: readonly string[], options: DeployOptions): Promise<void> {
  if (options.start !== false) return withPromotion(options, (all) => deployNamed(names, all));
  await withOtherProfiles(names, () => deployNamed(names, options));
  if (process.exitCode || options.forRun) return;
  const heading = "\nNothing was started, and services that run were left as they are. Next:";
  progress(withEnvironment([heading, ...nextCommands(names, options)].join("\n  ")));
}

/** The commands that follow `deploy --no-start`. They deploy no more than the user has named. */
export function nextCommands(names: readonly string[], options: DeployOptions): string[] {
  const run = `npx ${COMMAND} run --deps SERVICE COMMAND`;
  const active = names.filter((name) => ofOtherProfiles([name]).length === 0);
  if (names.length > 0 && active.length === 0) return [run];
  return [run, commandLine(active, { ...options, start: true })];
}

async function deployNamed(names: readonly string[], options: DeployOptions): Promise<void> {
  const flags: string[] = (["pull", "repair"] as const).flatMap((flag) => (options[flag] ? `--${flag}` : []));
  if (options.start === false) flags.push("--no-start");
  if (options.promotion !== undefined) flags.push("--from", options.promotion.from);
  const choice = readChoice(names);
  const args = [
    "deploy",
    ...(choice.services.size > 0 || projectEnvironments(".") ? names.map(shellWord) : []),
    ...flags,
  ].join(" ");
  const again = options.forRun ? "your command" : `npx ${COMMAND} ${args}`;
  const afterStop = `${AFTER_STOP}\nTo continue, run ${again} again`;
  await inSession(names, { ...options, stacks: choice.stacks }, afterStop, async (session) => {
    // A recovery cannot end without a pull if a registry has deleted the image that its backup names.
    if (!options.pull) refuseUnfinishedRecovery();
    const runners = session.chosen.map(session.runnerOf);
    try {
      await deployStacks(session, runners, options, names, choice, session.endChanges);
    } catch (error) {
      // The migration deploys whole stacks, so any other deploy ends with the gate's advice.
      if (!needsMigration(error) || choice.services.size > 0 || flags.length > 0) throw error;
      const migrated = await loadMigration().migrate(session, options, names);
      const others = runners.filter(({ name }) => !migrated.includes(name));
      if (others.length > 0) await deployStacks(session, others, options, names, choice, session.endChanges);
    }
  });
}

/**
 * The same within the session of any command.
 *
 * @param onApplied is called when only checks are left
 */
export async function deployStacks(
  session: Session,
  runners: readonly StackRunner[],
  options: DeployOptions,
  names: readonly string[] = [],
  choice: Choice = readChoice(names),
  onApplied?: () => void,
): Promise<void> {
  const { signal } = session.stop;
  if (options.migrateState) await moveStates(runners, true, signal);
  const known = await prepareAll(runners, signal);
  const [results, capacity] = [new Results(session, runners), new JobCapacity()];
  const hear = (line: string): void => [results, capacity].forEach((one) => one.hear(line));
  const planner = new StackPlanner(session, choice, options);
  const early = planEarly(planner, known, signal);
  const deployPlan = async (runner: StackRunner, planned: DeployPlan): Promise<void> => {
    if (planned.plan === undefined) return deployUnchanged(planned, options, signal);
    const actions: PlanActions = {
      approve: async (part) => {
        if (!options.showsOnlyQuestions || needsQuestion(part, options))
          await showPlan(part, options, planner.moves.queryOnce);
        await early.drop();
        if (part.origin?.refusal !== undefined) throw new Error(part.origin.refusal);
        if (options.forRun) refuseMoreThanTasks(part, commandLine(names, options));
        if (needsQuestion(part, options)) await confirm(`Deploy ${runner.name}?`, options, signal);
      },
      apply: async (part) => {
        await options.promotion?.provide();
        await withPins(part.pins ?? [], () => applyPlan(session, runner, part, options, hear));
        planner.moves.changed();
      },
    };
    await actions.approve(planned);
    await (planner.isPart(runner)
      ? actions.apply(planned)
      : applyPreparedFirst(runner, planned, actions, signal));
    await afterApply(planned);
    results.changed(runner.name);
  };
  const deployed: DeployedStack[] = [];
  try {
    for (const runner of runners) {
      const planned = await (early.take(runner) ?? planner.first(runner));
      const completed = withImagesChecked(await planner.completed(runner, planned), runners, choice, options);
      await deployPlan(runner, completed).catch(async (error: unknown) => {
        throw error instanceof TerraformFailure ? await withLosses(error, completed, signal) : error;
      });
      deployed.push({ ...completed, only: choice.services.get(runner.name) });
    }
  } finally {
    await early.drop();
  }
  onApplied?.();
  if (options.start === false) return;
  await checkServices({ ...session, names, options }, deployed);
  await results.print();
  if (!options.skipUrlCheck) await results.check([...choice.services.values()].flat());
  planner.moves.warn();
  await capacity.warn(deployed, signal);
}

function needsQuestion(planned: DeployPlan, options: DeployOptions): boolean {
  return Boolean(planned.leftovers?.length) || (options.needsQuestion?.(planned) ?? true);
}

async function afterApply({ leftovers = [], followers = [] }: DeployPlan): Promise<void> {
  for (const removal of leftovers) await removal.run();
  for (const one of followers) await restartFollowers(one);
}

/** A deploy that starts nothing pulls no images. */
function withImagesChecked(
  planned: DeployPlan,
  runners: readonly StackRunner[],
  { services }: Choice,
  { start }: DeployOptions,
): DeployPlan {
  if (start === false) return planned;
  const stacks = runners.map(({ name, template }) => ({ template, only: services.get(name) }));
  return { ...planned, notes: [...(planned.notes ?? []), ...checkImages(planned, stacks)] };
}

/**
 * Prepares all stacks first, so that no machine is created if a later one cannot get its providers or its state.
 *
 * @returns the stacks that were prepared already
 */
async function prepareAll(runners: readonly StackRunner[], signal: AbortSignal): Promise<StackRunner[]> {
  const known: StackRunner[] = [];
  for (const runner of runners) if (!(await runner.prepare(signal))) known.push(runner);
  // the first stack fails early enough by itself
  for (const runner of runners.slice(1)) await runner.refuseRemoteRuns(signal);
  return known;
}

/** A stack without changes may still have leftovers, or followers that an interrupted pull has not restarted. */
async function deployUnchanged(
  planned: DeployPlan,
  options: DeployOptions,
  signal: AbortSignal,
): Promise<void> {
  if (planned.origin?.refusal !== undefined) throw new Error(planned.origin.refusal);
  await showPlan(planned, options);
  const missed = planned.followers?.filter(({ services }) => services.length > 0) ?? [];
  if (planned.leftovers?.length) await confirm("Remove these services?", options, signal);
  if (missed.length > 0) await confirm("Restart these services?", options, signal);
  await afterApply({ ...planned, followers: missed });
}

/** Number of stacks that are planned early. Each Terraform starts its own providers, and that of AWS takes about 600 MiB. */
const EARLY = 4;

/** Begins to plan stacks at the same time, because most deploys change only the last. The plans are valid until another stack is changed. */
function planEarly(planner: StackPlanner, runners: readonly StackRunner[], signal: AbortSignal) {
  const dropped = new AbortController();
  signal.addEventListener("abort", () => dropped.abort());
  const plans = new Map(
    runners.slice(0, EARLY).map((runner) => [runner, planner.first(runner, dropped.signal)]),
  );
  const ended = Promise.allSettled(plans.values());
  return {
    take: (runner: StackRunner) => (dropped.signal.aborted ? undefined : plans.get(runner)),
    /** Forgets those that were not taken, and waits until their locks are released. */
    drop: async () => {
      dropped.abort();
      await ended;
    },
  };
}
