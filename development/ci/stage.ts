/** A part of a stage, with a log of its own. Steps do not depend on each other. */
export interface Step {
  /** Unique among all steps. */
  readonly name: string;
  /** The cores that it reserves. With `Infinity` it runs alone, even if cores are idle. */
  readonly weight: number;
  /** Lines of shell. Each runs even if the one before has failed, and counts as one test, unless it writes Jest's JSON to `$RESULTS`. */
  readonly commands?: readonly string[];
  /** Patterns of test files, as `matching` takes them. Without `commands`, Jest starts the files in this order, so put the longest first. */
  readonly files?: readonly string[];
  /**
   * How many of the files run at once.
   *
   * @default 1
   */
  readonly atOnce?: number;
  /** Shell that goes before Jest's command. */
  readonly prefix?: string;
  /** Whether its files belong to another step, and run again here under other conditions. */
  readonly repeats?: true;
  /** Whether it runs only the tests that need the real Mesos, which all other steps skip. */
  readonly hasRealMesos?: true;
}

/** The unit that has a row in the record. */
export interface Stage {
  readonly name: string;
  readonly tier: "gate" | "clusters" | "searches";
  readonly proves: string;
  /** They start in this order. */
  readonly steps: readonly Step[];
  /** Why it cannot run on this computer, with the fix. */
  readonly blocker?: string;
}

/** A stage that takes longer is ended, and has failed. */
export const STAGE_SECONDS = 60 * 60;
