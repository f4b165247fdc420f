import type { IConstruct } from "constructs";

/** The tasks that one stack declares on a cluster. */
export interface StackTasks {
  /** The same text in all stacks that use this cluster. */
  readonly cluster: string;
  readonly stack: string;
  readonly names: readonly string[];
  readonly jobs: ReadonlySet<string>;
}

/** Linux allows 128 KiB in a variable of the environment. A task that does not fit is stopped, and then started by its new stack. */
const LARGEST_TEXT = 100_000;

const inApp = new WeakMap<IConstruct, StackTasks[]>();

/**
 * Registers the tasks of a stack, which may still grow.
 *
 * @returns a function that lists the tasks that only other stacks of the program declare on the same cluster, as words `NAME:KIND:STACK`. If
 * one of these leaves this stack, it has moved.
 */
export function registerTasks({ node: { root } }: IConstruct, own: StackTasks): () => string {
  inApp.set(root, [...(inApp.get(root) ?? []), own]);
  return () => {
    const declared = new Set(own.names);
    const words = (inApp.get(root) ?? [])
      .filter(({ cluster }) => cluster === own.cluster)
      .flatMap(({ stack, names, jobs }) =>
        names
          .filter((name) => !declared.has(name))
          .map((name) => `${name}:${jobs.has(name) ? "job" : "service"}:${stack}`),
      );
    let length = 0;
    return words.filter((word) => (length += word.length + 1) <= LARGEST_TEXT).join(" ");
  };
}
