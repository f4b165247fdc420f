/**
 * Turns the temporary clone that npm makes for an installation from git into the published package. package.json runs this only
 * where npm sets `_PACOTE_NO_PREPARE_`, which marks that clone. npm reads `bin` and `dependencies` before this runs, so the
 * repository's own package.json must have those of the commands.
 *
 * @see https://github.com/npm/pacote/blob/main/lib/git.js
 */
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { addCommands, COMMAND_FOLDERS, stageLibrary } from "../../cli/new-project/stage";
import { compileLibrary } from "./compile-library";
import { REPOSITORY } from "../repository";

if (!process.env._PACOTE_NO_PREPARE_)
  throw new Error("this replaces the sources, so only npm may run it; use npm run build");

const library = join(REPOSITORY, "dist/package");
stageLibrary(REPOSITORY, library);
compileLibrary(library);
addCommands(REPOSITORY, library);
for (const name of ["lib", "machines", ...COMMAND_FOLDERS, ".jsii", "package.json"]) {
  rmSync(join(REPOSITORY, name), { recursive: true, force: true });
  cpSync(join(library, name), join(REPOSITORY, name), { recursive: true });
}
