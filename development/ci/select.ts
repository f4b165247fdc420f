import type { Stage } from "./stage";
import { matching } from "./test-files";

/** A stage with only the steps that were asked for. Their `files` are paths from the root of the repository. */
export interface Selected extends Stage {
  readonly isWhole: boolean;
}

/**
 * Finds the stages and steps of these names, in the order of the table.
 *
 * @param tests all test files
 * @throws Error if a name is unknown
 */
export function select(
  names: readonly string[],
  stages: readonly Stage[],
  tests: readonly string[],
): Selected[] {
  const known = stages.flatMap((stage) => [stage, ...stage.steps].map(({ name }) => name));
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(
      `there is no stage ${JSON.stringify(unknown)}, only ${stages.map(({ name }) => name).join(", ")}; .ci/run --help also lists their steps`,
    );

  return stages.flatMap((stage) => {
    const steps = stage.steps
      .filter((step) => names.includes(stage.name) || names.includes(step.name))
      .map((step) => ({ ...step, files: matching(step.files ?? [], tests) }));
    return steps.length === 0 ? [] : { ...stage, steps, isWhole: steps.length === stage.steps.length };
  });
}
