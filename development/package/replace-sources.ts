import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, renameSync } from "node:fs";
import { join } from "node:path";
import { stageClone } from "../../cli/new-project/packages";
import { REPOSITORY } from "../repository";

const REPLACED = ["lib", "machines", "tools", "cli", "client", "simulation", "package.json", "node_modules"];

/**
 * Turns the temporary clone that a package manager makes for an installation from git into the published package. npm reads `bin` and
 * the dependencies before this runs, so the repository's own package.json must have those of the commands.
 *
 * @throws Error if the clone has changes, because it is then someone's own
 */
export async function replaceSources(): Promise<void> {
  const status = ["status", "--porcelain", "--", ...REPLACED];
  if (spawnSync("git", status, { cwd: REPOSITORY, encoding: "utf8" }).stdout)
    throw new Error("this would replace sources that are not committed; use npm run build");
  mkdirSync(join(REPOSITORY, "dist"), { recursive: true });
  const stage = mkdtempSync(join(REPOSITORY, "dist/from-git-"));
  const compiled = await stageClone(REPOSITORY, stage, new AbortController().signal);
  for (const name of REPLACED) {
    renameSync(join(REPOSITORY, name), join(stage, `source-${name}`));
    renameSync(join(compiled, name), join(REPOSITORY, name));
  }
}
