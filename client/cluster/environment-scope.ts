/** On a cluster that environments share, a command sees only the services and jobs of its own. Their names show whose they are. */
import {
  environmentOf,
  type EnvironmentsRecord,
  groupOf,
  isEnvironment,
  isPreview,
  nameIn,
  PRODUCTION,
  withoutEnvironment,
} from "../../lib/contracts/environment-format";
import type { History } from "../../lib/contracts/release-format";

/** The environment of a command, and all others of its program. */
export type EnvironmentScope = Pick<EnvironmentsRecord, "names" | "chosen">;

/** The scope on a cluster; undefined if there are no environments, or this one has the cluster to itself. */
export function scopeOn(
  cluster: string | undefined,
  record?: EnvironmentsRecord,
): EnvironmentScope | undefined {
  if (record === undefined || record.ownClusters.includes(cluster ?? "")) return undefined;
  return { names: record.names, chosen: record.chosen };
}

/** The scope of an environment on the cluster of another stack. It needs no synth. */
export function guestScope(chosen: string): EnvironmentScope {
  return { names: [isPreview(chosen) ? `${groupOf(chosen)}-*` : chosen], chosen };
}

/** Whether a command sees the service or job of this name. */
export function isInScope({ scope }: { readonly scope?: EnvironmentScope }, name: string): boolean {
  return scope === undefined || environmentOf(scope.names, name) === scope.chosen;
}

/** The name that a service or a job of one environment has in another. */
export function counterpartOf(name: string, from?: EnvironmentScope, to?: EnvironmentScope): string {
  return nameIn(to?.chosen ?? PRODUCTION, withoutEnvironment(from?.chosen ?? PRODUCTION, name));
}

/** The part of the masters' history that is about the command's environment. A change of no task and no stack counts as production's. */
export function historyInScope(cluster: { readonly scope?: EnvironmentScope }, history: History): History {
  const { names = [], chosen = PRODUCTION } = cluster.scope ?? {};
  const isOwnStack = (stack: string) => (isEnvironment(names, stack) ? stack : PRODUCTION) === chosen;
  return {
    ...history,
    base: history.base.filter(({ name }) => isInScope(cluster, name)),
    releases: history.releases.filter(({ tasks, stack = "" }) =>
      tasks.length === 0 ? isOwnStack(stack) : tasks.some(({ name }) => isInScope(cluster, name)),
    ),
  };
}

/** For production, a line that names the environments of the other services. */
export function environmentRemarks(
  { scope }: { readonly scope?: EnvironmentScope },
  all: readonly { readonly service: string }[],
): string[] {
  if (scope?.chosen !== PRODUCTION) return [];
  const others = environmentsAmong(
    scope.names,
    all.map(({ service }) => service),
  );
  return others.length === 0
    ? []
    : [`other environments on this cluster: ${others.join(", ")}; to see one, add --stack NAME`];
}

/** The environments besides production that have some of these services and jobs, in alphabetical order. */
export function environmentsAmong(names: readonly string[], tasks: readonly string[]): string[] {
  const all = new Set(tasks.map((task) => environmentOf(names, task)));
  return [...all].filter((name) => name !== PRODUCTION).sort();
}
