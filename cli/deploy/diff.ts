import { loadMigration, type Migration } from "../migration";
import { COMMAND, print } from "../../client/terminal/print";
import { lacksRemoteState } from "../../client/terraform/run-terraform";
import { showPlan } from "./apply";
import { type Choice, readChoice } from "./chosen-services";
import { moveStates } from "./move-states";
import { needsMigration, type PlanOptions, StackPlanner } from "./plan-stack";
import { withPromotion } from "./promotion";
import { inSession, type Session, type SessionOptions } from "./session";
import { previewUploads, fetchDeclarations, summarize } from "./summary";

/** Exit code if a deploy would change something, as with `terraform plan -detailed-exitcode`. */
const WOULD_CHANGE = 2;

const UNMOVED = `can be planned once its state is copied to the new backend; to copy it, run npx ${COMMAND} deploy --migrate-state`;

type DiffOptions = SessionOptions & PlanOptions & { readonly json?: boolean };

/**
 * Shows what a deploy would change. It writes no state.
 *
 * @param names of stacks, services or jobs; none means all
 */
export async function diff(names: readonly string[], options: DiffOptions): Promise<void> {
  const choice = readChoice(names);
  const own = { ...options, stacks: choice.stacks, onlyPlans: true };
  await withPromotion(own, (all) =>
    inSession(names, all, "stopped; nothing was changed", (session) => diffStacks(session, choice, all)),
  );
}

async function diffStacks(session: Session, choice: Choice, options: DiffOptions): Promise<void> {
  const { chosen, removed, runnerOf, stop } = session;
  const unmoved = options.migrateState ? await moveStates(chosen.map(runnerOf), false, stop.signal) : [];
  const changing = new Set<string>();
  const stacks: object[] = [];
  const planner = new StackPlanner(session, choice, options);
  let migration: Migration | undefined;
  const migrates = (name: string) => migration?.stacks.some(({ stack }) => stack.name === name) === true;
  const unlessOld = async (error: unknown): Promise<undefined> => {
    if (!needsMigration(error) || migration !== undefined) throw error;
    const { planMigration, requireNoRefusals } = loadMigration();
    migration = await planMigration(session);
    if (!options.json) migration.lines.forEach(print);
    requireNoRefusals(migration);
    return undefined;
  };
  for (const stack of chosen) {
    const after = stack.dependencies.filter((name) => changing.has(name));
    const movesState = unmoved.includes(stack.name);
    const planned =
      movesState || migrates(stack.name)
        ? undefined
        : await planner
            .first(runnerOf(stack))
            .then((first) => planner.completed(runnerOf(stack), first))
            .catch(unlessOld)
            .catch((error: unknown) => unlessWaiting(error, after));
    if (planned === undefined || planned.plan !== undefined || planned.leftovers?.length)
      changing.add(stack.name);
    stacks.push({
      name: stack.name,
      isPlanned: planned !== undefined,
      after,
      ...(movesState && { movesState }),
      ...(migrates(stack.name) && { migration: migration?.lines }),
      ...(planned &&
        options.json &&
        summarize(planned, await fetchDeclarations(planned), await previewUploads(planned))),
    });
    if (options.json || migrates(stack.name)) continue;
    const others = after.join(" and ");
    if (movesState) print(`${stack.name}: ${UNMOVED}`);
    else if (planned === undefined) print(`${stack.name}: can be planned once ${others} is deployed`);
    else {
      await showPlan(planned, options);
      if (planned.origin?.refusal !== undefined)
        print(`${stack.name}: deploy would refuse this plan, because ${planned.origin.refusal}`);
      if (after.length > 0) print(`${stack.name}: a deploy of ${others} may change this plan`);
    }
  }
  planner.moves.warn();
  const removedStacks = removed.map(({ name }) => name);
  if (options.json)
    print(JSON.stringify({ wouldChange: changing.size > 0, stacks, removedStacks }, undefined, 2));
  if (changing.size > 0) process.exitCode = WOULD_CHANGE;
}

/** Throws the error of a plan, unless the stack reads a state or an output that a deploy of other stacks has yet to write. */
function unlessWaiting(error: unknown, after: readonly string[]): undefined {
  if (after.length > 0 && lacksRemoteState(error)) return undefined;
  throw error;
}
