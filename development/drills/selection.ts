import { unmetNeed } from "../../__tests__/drills/harness/drill";
import type { Request } from "../../__tests__/drills/harness/session";
import type { ListedCluster } from "./catalog";

/** The options of `npm run drills` that choose drills, or limit that choice. */
export interface Choice {
  readonly only?: readonly string[];
  readonly realMesos?: boolean;
  readonly virtual?: boolean;
  readonly write?: boolean;
}

/**
 * The clusters that have a chosen drill, each with only those drills.
 *
 * @param readOthers loads the parts that were not chosen. `--only` may name their drills too, which has no effect
 * @throws Error if a name is unknown, nothing is chosen, or the options do not go together
 */
export function chooseDrills(
  all: readonly ListedCluster[],
  { only, realMesos, virtual, write }: Choice,
  readOthers: () => readonly ListedCluster[] = () => [],
): ListedCluster[] {
  const missing = missingFrom(all, only ?? []);
  const [unknown] =
    missing.length === 0 || missing.length === only?.length ? missing : missingFrom(readOthers(), missing);
  if (unknown !== undefined)
    throw new Error(
      `'--only' must name drills of the chosen parts, got ${JSON.stringify(unknown)}; '--list' lists them`,
    );
  if (write && only)
    throw new Error("'--write' must be used with whole parts, got '--only'; omit one of them");
  const clusters = all
    .map((cluster) => ({
      ...cluster,
      drills: cluster.drills.filter(
        (drill) => (only?.includes(drill.name) ?? true) && (!realMesos || drill.realMesos),
      ),
    }))
    .filter(({ drills }) => drills.length > 0);
  if (clusters.length === 0)
    throw new Error("none of the chosen drills needs the real Mesos; omit '--real-mesos'");
  const refused = new Set(
    clusters.filter(({ machines }) => virtual && machines.onlyContainers).map(({ part }) => part),
  );
  if (refused.size > 0)
    throw new Error(
      `'--virtual' must be used with parts that need no containers, got ${[...refused].join(", ")}; name other parts`,
    );
  return clusters;
}

function missingFrom(clusters: readonly ListedCluster[], names: readonly string[]): string[] {
  return names.filter((wanted) => !clusters.some(({ drills }) => drills.some(({ name }) => name === wanted)));
}

/** The clusters to start beside the kept ones. None starts only to repeat a drill that `--only` names. */
export function stillNeeded(
  chosen: readonly ListedCluster[],
  kept: readonly ListedCluster[],
  only?: readonly string[],
): ListedCluster[] {
  const left = only && missingFrom(kept, only);
  return chosen.filter(
    (cluster) => !kept.includes(cluster) && cluster.drills.some(({ name }) => left?.includes(name) ?? true),
  );
}

/**
 * Leaves out the clusters on which every chosen drill would be skipped.
 *
 * @throws Error if none is left
 */
export function worthStarting(
  clusters: readonly ListedCluster[],
  request: Omit<Request, "clusters">,
): ListedCluster[] {
  const needsOf = (cluster: ListedCluster) =>
    cluster.drills.map((drill) => unmetNeed(drill, { ...cluster, ...request }, request.hasRealMesos));
  const left = clusters.filter((cluster) => needsOf(cluster).includes(undefined));
  if (left.length > 0) return left;
  throw new Error(`the chosen drills need ${[...new Set(clusters.flatMap(needsOf))].join(" or ")}`);
}
