import { clusterSummaries } from "../../stacks/template";
import { readStack, stackFolder, stackNames } from "../../stacks/stack-files";
import { hasDeclared } from "./cluster-outputs";

const DEFAULT_STACK = "mesos";

/**
 * The stack with the cluster if the user names none: the project's only one, that of this library's app, or the only one that creates
 * a cluster. If none does, the only one that imports a cluster.
 *
 * @param cluster name of the cluster, or path of its construct
 * @throws Error that lists the choices, if there are several
 */
export function defaultStack(project: string, cluster?: string): string {
  const names = stackNames(project);
  if (names.length <= 1) return names[0] ?? DEFAULT_STACK;
  const stacks = new Map(names.map((name) => [name, readStack(stackFolder(project, name))]));
  if (cluster === undefined && hasDeclared(stacks.get(DEFAULT_STACK)?.output ?? {})) return DEFAULT_STACK;
  const all = [...stacks].flatMap(([stack, template]) =>
    clusterSummaries(template).map(([path, summary]) => ({ ...summary, stack, path })),
  );
  const named = all.filter(({ name, path }) => cluster === undefined || [name, path].includes(cluster));
  const created = named.filter(({ isImported }) => !isImported);
  const found = created.length > 0 ? created : named;
  const [first, ...others] = new Set(found.map(({ stack }) => stack));
  if (all.length === 0) return DEFAULT_STACK;
  if (first !== undefined && others.length === 0) return first;
  const choices = (first === undefined ? all : found).map(
    ({ stack, name }) => `\n  --stack ${stack} --cluster ${name}`,
  );
  const problem =
    first === undefined ? `no cluster ${JSON.stringify(cluster)}` : "clusters in several stacks";
  throw new Error(`the project has ${problem}; choose one:${choices.join("")}`);
}
