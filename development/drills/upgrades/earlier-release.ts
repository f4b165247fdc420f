import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../../tools/simulation/lab";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { SimulatedProject } from "../../../tools/simulation/project/simulated-project";
import { checkOutRelease } from "../../package/extract-commit";

/** The last commit whose nodes run Weave in Docker. */
export const LAST_WITH_DOCKER = "602a229d";

/** A commit whose agents offer no level, and whose groups that AWS scales have a single secret. */
export const BEFORE_LEVELS = "c4a5093d";

/**
 * Makes the app of an earlier commit the project of a lab. Nothing is deployed yet.
 *
 * @param context more context for its cdktf.json
 */
export function startEarlier(
  { directory, startProject }: LabPlace,
  commit: string,
  context: Record<string, unknown> = {},
): Promise<SimulatedProject<Lab>> {
  const source = join(directory, "release");
  mkdirSync(source);
  checkOutRelease(source, commit);
  return startProject({ source, context });
}
