import type { Dependency, Service } from "./model";
import { type Path } from "./tree";

/** A service that another one depends on. */
export interface Need {
  readonly name: string;
  readonly isRequired: boolean;
  /** Whether it must be healthy or have completed, and not only have started. */
  readonly isAwaited: boolean;
  /** The key of the service that names it. */
  readonly path: Path;
}

/** The dependencies of a service. As under Compose, `links` and `volumes_from` count too. */
export function needsOf(keys: Service): Need[] {
  const declared = Object.entries(keys.depends_on ?? {}).map(([name, { required, condition }]) => ({
    name,
    path: ["depends_on", name],
    isRequired: required,
    isAwaited: condition === "service_healthy" || condition === "service_completed_successfully",
  }));
  const implied = (key: "links" | "volumes_from") =>
    (keys[key] ?? []).map((entry, index) => ({
      name: entry.replace(/:.*/s, ""),
      path: [key, index],
      isRequired: true,
      isAwaited: false,
    }));
  return [...declared, ...implied("links"), ...implied("volumes_from")];
}

/** `depends_on` as Compose completes it. A service restarts with those in its `links`, unless `depends_on` names them. */
export function dependenciesOf(keys: Service): Record<string, Dependency> {
  const implied = (entries: readonly string[] = [], restart: boolean) =>
    entries.map((entry) => [
      entry.replace(/:.*/s, ""),
      { condition: "service_started", required: true, restart },
    ]);
  const all = [...implied(keys.volumes_from, false), ...implied(keys.links, true)];
  return { ...(Object.fromEntries(all) as Record<string, Dependency>), ...keys.depends_on };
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
