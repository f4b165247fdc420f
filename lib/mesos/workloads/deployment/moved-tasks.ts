import type { IConstruct } from "constructs";
import type { TaskElsewhere } from "../../../contracts/resource-metadata";

/** The tasks that one stack declares on a cluster. */
export interface StackTasks {
  /** The same text in all stacks that use this cluster. */
  readonly cluster: string;
  readonly stack: string;
  readonly names: readonly string[];
  readonly jobs: ReadonlySet<string>;
}

const inApp = new WeakMap<IConstruct, StackTasks[]>();

/**
 * Registers the tasks of a stack, which may still grow.
 *
 * @returns a function that lists the tasks that only other stacks of the program declare on the same cluster. If one of these leaves
 * this stack, it has moved.
 */
export function registerTasks({ node: { root } }: IConstruct, own: StackTasks): () => TaskElsewhere[] {
  inApp.set(root, [...(inApp.get(root) ?? []), own]);
  return () => {
    const declared = new Set(own.names);
    return (inApp.get(root) ?? [])
      .filter(({ cluster }) => cluster === own.cluster)
      .flatMap(({ stack, names, jobs }) =>
        names.filter((name) => !declared.has(name)).map((name) => ({ name, isJob: jobs.has(name), stack })),
      );
  };
}
