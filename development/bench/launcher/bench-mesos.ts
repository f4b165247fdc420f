/** Address of the only master, and of the launcher. */
export const MASTER = "127.0.0.1";

/** The Mesos under a measured launcher. */
export interface BenchMesos {
  /** The environment in which a launcher finds its `mesos-execute`. */
  readonly environment: NodeJS.ProcessEnv;
  /** The fields of a task's definition that say what it runs. */
  programOf(name: string): object;
  /** The framework of each task that runs, by the task's name. */
  running(): Promise<Map<string, string>>;
  /** Kills the process of a task. */
  kill(name: string): void;
}
