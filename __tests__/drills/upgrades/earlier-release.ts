import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../../tools/simulation/lab";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { SimulatedProject } from "../../../tools/simulation/project/simulated-project";
import { declareOnly, sockShopCode } from "../../../development/package/declare-services";
import { checkOutRelease } from "../../../development/package/extract-commit";
import { updateApp } from "../../../development/package/update-app";
import { useProgram } from "../edit-project";
import type { UpgradeContext } from "./main";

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

/** The same with only some services of the shop. `update` replaces the app by that of this work tree, with the same services. */
export async function startEarlierShop(
  place: LabPlace,
  commit: string,
  services: readonly string[],
  context?: Record<string, unknown>,
): Promise<{ project: SimulatedProject<Lab>; update: () => void }> {
  const project = await startEarlier(place, commit, context);
  declareOnly(project.project, services, sockShopCode(project.project));
  const update = (): void => {
    updateApp(project.project);
    declareOnly(project.project, services);
  };
  return { project, update };
}

/** The files of the program in `main.ts`, which an earlier commit may not have. */
const PROGRAM = ["__tests__/drills/upgrades/main.ts", "__tests__/drills/hosts/host-stack.ts"];

/** Like {@link startEarlier}, with that program in place of the app. */
export async function startEarlierProgram(
  place: LabPlace,
  commit: string,
  labUpgrade: UpgradeContext,
): Promise<SimulatedProject<Lab>> {
  const project = await startEarlier(place, commit, { labUpgrade });
  for (const file of PROGRAM) cpSync(join(__dirname, "../../..", file), join(project.project, file));
  useProgram(project, "upgrades");
  return project;
}
