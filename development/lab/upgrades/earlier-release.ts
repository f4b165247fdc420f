import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../../tools/lab";
import type { LabPlace } from "../../../tools/lab/run-lab";
import { SimulatedProject } from "../../../tools/project/simulated-project";
import { declareOnly, sockShopCode } from "../../package/declare-services";
import { checkOutRelease } from "../../package/extract-commit";
import { updateApp } from "../../package/update-app";

/** The last commit whose nodes run Weave in Docker. */
export const LAST_WITH_DOCKER = "602a229d";

/** The app of an earlier commit, with some services of the shop. */
export interface EarlierApp {
  readonly commit: string;
  readonly services: readonly string[];
  /** More context for its cdktf.json. */
  readonly context?: object;
}

/** Makes the app of an earlier commit the project of a lab. Nothing is deployed yet. */
export function startEarlier(
  { lab, standIns, directory }: LabPlace,
  { commit, services, context }: EarlierApp,
): Promise<SimulatedProject<Lab>> {
  const source = join(directory, "release");
  mkdirSync(source);
  checkOutRelease(source, commit);
  declareOnly(source, services, sockShopCode(source));
  return SimulatedProject.start(lab, {
    source,
    directory,
    context: { artifacts: standIns.routes, ...context },
  });
}

/** Replaces the app by the one of this work tree, with the same services. */
export function upgrade({ project }: SimulatedProject<Lab>, services: readonly string[]): void {
  updateApp(project);
  declareOnly(project, services);
}
