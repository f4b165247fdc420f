import type { Host, Mesos } from "../runtime/system/ports";

/** The agent on which this program runs. Tests simulate it. */
export interface Machine extends Pick<Host, "clock" | "files" | "processes" | "network" | "address" | "log"> {
  /** Put before each path, so that tests can use a folder of their own. It is empty on a real machine. */
  readonly root: string;
  /** The variables of `node.env` and `facts.env`. */
  readonly settings: Readonly<Record<string, string | undefined>>;
  /** The addresses of the masters. */
  readonly masters: readonly string[];
  readonly mesos: Pick<Mesos, "read" | "state">;
  /** Calls a function when a name in an existing folder appears, changes or goes. Returns a function that ends this. */
  watch(folder: string, changed: (name: string) => void): () => void;
}
