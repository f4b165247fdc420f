import { runInThisContext } from "node:vm";
import type { ClusterDefinition, Drill, Outcome, RunOptions } from "./drill";
import type { SharedCluster } from "./shared-cluster";

/** A cluster as its file declares it. */
export interface DeclaredCluster extends Pick<
  ClusterDefinition<unknown, never>,
  "name" | "masters" | "agents" | "machines"
> {
  readonly drills: readonly Drill<never>[];
}

/** Options that `npm run drills` passes to Jest. */
export interface Request extends Partial<Omit<RunOptions, "source" | "print">> {
  /** Names of the clusters to use. */
  readonly clusters: readonly string[];
  /** Whether they stay up afterwards. */
  readonly keep?: boolean;
  readonly hasRealMesos?: boolean;
}

/** The state that outlives a test file. `npm run drills` runs Jest in its own process, so they share it. */
export interface Session {
  /** Undefined if Jest was started directly, as in a stage. */
  request?: Request;
  /** While this is set, files add their clusters to it instead of declaring tests. */
  catalog?: DeclaredCluster[];
  outcomes: Outcome[];
  /** The clusters in use, by name. */
  readonly clusters: Map<string, SharedCluster<unknown, unknown>>;
  isInterrupted?: boolean;
  handlesInterrupts?: boolean;
}

/** Each test file has globals of its own, and its `process` gets no signals. */
const outside = runInThisContext("globalThis") as typeof globalThis & { drillSession?: Session };

export const session: Session = (outside.drillSession ??= { outcomes: [], clusters: new Map() });

/** Prints progress. In a stage, it goes where Jest's own output goes. */
export function print(line: string): void {
  outside.process[session.request ? "stdout" : "stderr"].write(`${line}\n`);
}

/** From now on, Ctrl-C and SIGTERM close all clusters and end the process. That is a failure unless `process.exitCode` is set. */
export function closeOnInterrupt(): void {
  if (session.handlesInterrupts) return;
  session.handlesInterrupts = true;
  const interrupt = async (): Promise<void> => {
    if (session.isInterrupted) return;
    session.isInterrupted = true;
    if (session.clusters.size > 0) print("interrupted: removing the machines");
    const closed = await Promise.allSettled([...session.clusters.values()].map((cluster) => cluster.close()));
    outside.process.exit(
      closed.some(({ status }) => status === "rejected") ? 1 : (outside.process.exitCode ?? 1),
    );
  };
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) outside.process.on(signal, interrupt);
}
