import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { DifferenceId } from "../../../lib/compose/differences";
import { stretched } from "../../../simulation/lab/within";
import type { Side } from "./sides/side";

/** Something that a container, a visitor or the user sees. Docker supplies the expected value. */
export interface Observation {
  readonly what: string;
  /** The keys whose effect it shows, as the manual spells them. */
  readonly keys?: readonly string[];
  /** An error is a failure, even if both sides have it. */
  readonly look: (side: Side) => unknown;
  /** The row in the table of deliberate differences, and the value that we must have instead of Docker's. */
  readonly deliberate?: readonly [id: DifferenceId, ours: unknown];
}

/** Something to do. If it fails, the scene ends on that side. */
export type Action = (side: Side) => unknown;

/** Steps that both sides play in order. */
export type Scene = readonly (Action | Observation)[];

/** The result of a step on one side. */
export type Result = { readonly value: unknown } | { readonly error: string };

/** Plays a scene on one side, and returns a result for each step that it has reached. */
export async function play(scene: Scene, side: Side): Promise<Result[]> {
  const results: Result[] = [];
  for (const step of scene) {
    try {
      results.push({ value: await (isObservation(step) ? step.look : step)(side) });
    } catch (error) {
      results.push({ error: (error as Error).message });
      if (!isObservation(step)) break;
    }
  }
  return results;
}

export function isObservation(step: Action | Observation): step is Observation {
  return typeof step !== "function";
}

/** A text for each step that has failed, differs without a reason, or no longer differs as the table says. */
export function mismatches(scene: Scene, docker: readonly Result[], ours: readonly Result[]): string[] {
  return scene.flatMap((step, index) => {
    const [expected, seen] = [docker[index], ours[index]];
    const problem = problemOf(step, expected, seen);
    const title = isObservation(step) ? step.what : `step ${index + 1}`;
    return problem ? `${title}: ${problem}\n  Docker: ${show(expected)}\n  we:     ${show(seen)}` : [];
  });
}

function problemOf(step: Action | Observation, docker?: Result, ours?: Result): string | undefined {
  if ((docker && "error" in docker) || (ours && "error" in ours)) return "has failed";
  if (!docker || !ours || !isObservation(step)) return undefined;
  if (docker.value === undefined || docker.value === "") return "shows nothing";
  const isSame = isDeepStrictEqual(docker.value, ours.value);
  if (step.deliberate === undefined) return isSame ? undefined : "differs";
  const [id, wanted] = step.deliberate;
  if (isSame) return `no longer has the difference ${id}`;
  return isDeepStrictEqual(ours.value, wanted)
    ? undefined
    : `must be ${JSON.stringify(wanted)}, because of ${id}`;
}

function show(result?: Result): string {
  if (result === undefined) return "not reached";
  return "error" in result ? result.error : String(JSON.stringify(result.value)).slice(0, 3000);
}

/**
 * Looks every two seconds until the result is truthy, and returns it. It is slower than `within`, to save processor time.
 *
 * @throws Error when the time is up
 */
export async function until<T>(what: string, look: () => Promise<T>, seconds = 180): Promise<NonNullable<T>> {
  const deadline = Date.now() + stretched(seconds) * 1000;
  for (;;) {
    let cause = "";
    const result = await look().catch((error: Error) => void (cause = `: ${error.message}`));
    if (result) return result;
    if (Date.now() > deadline)
      throw new Error(`still waiting for ${what} after ${stretched(seconds)} s${cause}`);
    await sleep(2000);
  }
}
