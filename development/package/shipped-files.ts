import { accessSync, constants, readdirSync, realpathSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { COMMAND_FOLDERS, SCRIPT_FOLDERS } from "../../cli/new-project/stage";
import { readManifest } from "./manifest";

/** Makes sure that a project has the whole package, with its commands and with what only a build puts there. */
export function checkInstalled(repository: string, project: string): void {
  const installed = join(project, "node_modules/cdktf-mesos");
  for (const folder of [...SCRIPT_FOLDERS, ...COMMAND_FOLDERS])
    checkWhole(join(repository, folder), join(installed, folder));
  for (const name of Object.keys(readManifest(repository).bin ?? {}))
    accessSync(join(project, "node_modules/.bin", name), constants.X_OK);
  accessSync(join(installed, "machines/bundles/launcher/launcher.js"));
  accessSync(join(installed, "simulation/node_modules/ssh2/package.json"));
  // Yarn installs bundled packages beside ours.
  const { resolve } = createRequire(join(realpathSync(installed), "package.json"));
  for (const name of ["yaml", "smol-toml", "pako", "tsx"]) resolve(name);
}

/**
 * Makes sure that the installed package has every file of a folder, and that the same files are executable.
 *
 * @throws Error when a file is missing, or executable in one place only
 */
export function checkWhole(source: string, installed: string): void {
  for (const path of filesBelow(source)) {
    const file = join(installed, path);
    if (statSync(file, { throwIfNoEntry: false }) === undefined) {
      throw new Error(`${JSON.stringify(file)} is missing in the package; see "files" in its package.json`);
    }
    if (executable(join(source, path)) !== executable(file)) {
      throw new Error(
        `${JSON.stringify(file)} is executable only in the ${executable(file) ? "package" : "repository"}`,
      );
    }
  }
}

function filesBelow(directory: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: "utf8" }).filter(
    (path) => !path.startsWith("node_modules/") && statSync(join(directory, path)).isFile(),
  );
}

function executable(file: string): boolean {
  return (statSync(file).mode & constants.S_IXUSR) !== 0;
}
