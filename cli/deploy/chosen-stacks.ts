import { inOrder, type ListedStack } from "../../client/stacks/manifest";
import { PRODUCTION } from "../../lib/contracts/environment-format";

/**
 * The stacks that a command line names, in their order; all if it names none. `*` in a name matches any text.
 *
 * @param removed stacks that have left the program, and that it names in full
 * @param environments the names of the program's other environments, for the error
 * @throws UnknownStack if a name matches none
 */
export function chosenStacks(
  all: readonly ListedStack[],
  names: readonly string[],
  removed: readonly ListedStack[] = [],
  environments: readonly string[] = [],
): ListedStack[] {
  if (all.length + removed.length === 0)
    throw new Error("the program has no stacks; add a TerraformStack to its App");
  const unknown = names.find((name) => ![...all, ...removed].some((stack) => matches(stack.name, name)));
  if (unknown !== undefined) throw new UnknownStack(unknown, all, environments);
  return inOrder([...all, ...removed]).filter(
    (stack) => names.length === 0 || names.some((name) => matches(stack.name, name)),
  );
}

/** The other stacks that depend on these, directly or not. `all` must be in the order of dependencies. */
export function dependentsOf(all: readonly ListedStack[], stacks: readonly ListedStack[]): ListedStack[] {
  const names = new Set(stacks.map(({ name }) => name));
  return all.filter(
    ({ name, dependencies }) =>
      !names.has(name) && dependencies.some((one) => names.has(one)) && names.add(name),
  );
}

/** Whether a name fits a pattern, in which `*` matches any text. */
export function matches(name: string, pattern: string): boolean {
  const parts = pattern.split(/\*+/).map(RegExp.escape);
  return new RegExp(`^${parts.join(".*")}$`).test(name);
}

/** The user has named a stack that the project lacks. */
export class UnknownStack extends Error {
  constructor(
    public readonly typed: string,
    all: readonly ListedStack[],
    environments: readonly string[],
  ) {
    super(
      `there is no stack ${JSON.stringify(typed)}; the project has these stacks: ${all.map(({ name }) => name).join(", ")}` +
        environmentsText(environments),
    );
  }
}

/** The end of the error for an unknown name. A synth writes only one environment, so the others are not among the stacks. */
export function environmentsText(environments: readonly string[]): string {
  return environments.length === 0
    ? ""
    : `. Its environments are ${[PRODUCTION, ...environments].join(", ")}`;
}
