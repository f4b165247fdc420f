import type { Aliases, Stage, Step } from "./stage";
import { matching } from "./test-files";

/** A stage with only the steps that were asked for. Their `files` are paths from the root of the repository. */
export interface Selected extends Stage {
  readonly isWhole: boolean;
}

/**
 * Finds what names stand for, in the order of the table.
 *
 * @param names of stages, steps or aliases
 * @param tests all test files
 * @throws Error if a name is unknown, or an alias matches nothing
 */
export function select(
  names: readonly string[],
  { stages, aliases }: { readonly stages: readonly Stage[]; readonly aliases: Aliases },
  tests: readonly string[],
): Selected[] {
  const known = stages.flatMap((stage) => [stage, ...stage.steps].map(({ name }) => name));
  const wanted = names.flatMap((name) => (Object.hasOwn(aliases, name) ? (aliases[name] ?? []) : name));
  const unknown = wanted.find((name) => !known.includes(name) && matching([name], tests).length === 0);
  if (unknown !== undefined)
    throw new Error(
      `there is no stage ${JSON.stringify(unknown)}, only ${stages.map(({ name }) => name).join(", ")}; .ci/run --help also lists their steps`,
    );
  const wantedFiles = matching(wanted, tests);

  return stages.flatMap((stage) => {
    const isNamed = (step: Step): boolean => wanted.includes(stage.name) || wanted.includes(step.name);
    const steps = stage.steps.flatMap((step): Step[] => {
      const all = matching(step.files ?? [], tests);
      if (isNamed(step)) return [{ ...step, files: all }];
      const files = all.filter((file) => wantedFiles.includes(file));
      return files.length === 0 || step.repeats ? [] : [{ ...step, files, commands: undefined }];
    });
    return steps.length === 0 ? [] : { ...stage, steps, isWhole: stage.steps.every(isNamed) };
  });
}
