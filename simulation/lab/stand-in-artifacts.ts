import * as fs from "node:fs";
import * as path from "node:path";
import { cacheDirectory } from "./cache";
import { blobOf } from "./programs/package/image-registry";
import { buildStandIns, StandInRoutes } from "./programs/package/stand-ins";
import type { ProvidedPrograms } from "./real-programs/provide-programs";
import { buildTaskImages, DOCKER_HUB } from "./real-programs/task-images";
import type { SystemName } from "./systems";

/** Host from which machines download the stand-ins. */
const HOST = "artifacts.lab.internal";

/** Files of the stand-ins, and the routes by which machines download them. */
export interface StandInArtifacts {
  /** Folder of the files to serve, by host: `Downloads.artifacts`. */
  readonly artifacts: string;
  /** `context.artifacts` of cdktf.json. */
  readonly routes: Pick<StandInRoutes, "mesos" | "weaveImages" | "node">;
  /** More keys for it, which only the clusters that the drills migrate need. */
  readonly routesOfOldClusters: Pick<StandInRoutes, "mesosDns" | "weave">;
}

/**
 * Builds the stand-ins for Mesos, Mesos-DNS and Weave, which no package registry has.
 *
 * @param directory folder for the stand-ins alone
 * @param real programs to take instead of stand-ins
 * @param system of the machines that install them
 */
export async function standInArtifacts(
  directory: string,
  real: ProvidedPrograms = {},
  system?: SystemName,
): Promise<StandInArtifacts> {
  const place = {
    directory: path.join(directory, HOST),
    baseUrl: `https://${HOST}`,
    cache: path.join(cacheDirectory(process.env), "files"),
    system,
  };
  const { mesosDns, weave, ...routes } = await buildStandIns(place, real);
  if (real.taskBase !== undefined) {
    const base = blobOf(fs.readFileSync(real.taskBase));
    await buildTaskImages(base, path.join(directory, DOCKER_HUB));
  }
  return { artifacts: directory, routes, routesOfOldClusters: { mesosDns, weave } };
}
