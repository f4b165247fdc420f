/** Result of a drill. */
export interface Outcome {
  readonly title: string;
  /** Time from its start until everything was healthy, or until it failed. */
  readonly seconds: number;
  /** Last observation; undefined if it succeeded. */
  readonly failure: string | undefined;
}

/** Runs something that may fail, and measures how long it takes. */
export async function timed(title: string, play: () => Promise<unknown>): Promise<Outcome> {
  const started = Date.now();
  const failure = await play().then(
    () => undefined,
    (error: Error) => error.message,
  );
  return { title, seconds: (Date.now() - started) / 1000, failure };
}

/** Whether none failed. */
export function allPassed(outcomes: readonly Outcome[]): boolean {
  return outcomes.every(({ failure }) => failure === undefined);
}

/** A result as a line for people to read. */
export function outcomeLine({ title, seconds, failure }: Outcome): string {
  const took = `${seconds.toFixed(0).padStart(5)} s`;
  return failure === undefined ? `${took}  ${title}` : `${took}  FAILED: ${title}: ${failure}`;
}

/** Runs a step, prints and records its outcome, and returns whether it has passed. */
export type Step = (title: string, act: () => Promise<unknown>) => Promise<boolean>;

/** Makes a `Step` that adds to these outcomes. */
export function recorder(outcomes: Outcome[], print: (line: string) => void): Step {
  return async (title, act) => {
    const outcome = await timed(title, act);
    print(outcomeLine(outcome));
    outcomes.push(outcome);
    return outcome.failure === undefined;
  };
}
