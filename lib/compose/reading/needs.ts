import type { Service } from "./model";
import { find, membersOf, plain, type Tree } from "./tree";

/** A service that another one depends on. */
export interface Need {
  readonly name: string;
  readonly isRequired: boolean;
  /** Whether it must be healthy or have completed, and not only have started. */
  readonly isAwaited: boolean;
}

/** The dependencies of each service of a project. As under Compose, `links` and `volumes_from` count too. */
export function needsIn(project: Tree): Map<string, Need[]> {
  return new Map([...membersOf(find(project, "services"))].map(([name, keys]) => [name, needsOf(keys)]));
}

function needsOf(service: Tree): Need[] {
  const keys = (plain(service) ?? {}) as Service;
  const declared = Object.entries(keys.depends_on ?? {}).map(([name, { required, condition }]) => ({
    name,
    isRequired: required,
    isAwaited: condition === "service_healthy" || condition === "service_completed_successfully",
  }));
  const implied = [...(keys.links ?? []), ...(keys.volumes_from ?? [])].map((entry) =>
    entry.replace(/:.*/s, ""),
  );
  return [...declared, ...implied.map((name) => ({ name, isRequired: true, isAwaited: false }))];
}

/** These services, and all that they require, directly or not. */
export function withRequired(
  names: readonly string[],
  needs: ReadonlyMap<string, readonly Need[]>,
): Set<string> {
  const all = new Set(names);
  // The loop also visits what it adds.
  for (const name of all) for (const need of needs.get(name) ?? []) if (need.isRequired) all.add(need.name);
  return all;
}
