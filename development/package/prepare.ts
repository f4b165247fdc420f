import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { stageLibrary } from "../../tools/new-project/stage";
import { compileLibrary } from "./compile-library";

const REPOSITORY = join(__dirname, "../..");

/**
 * Whether this is a temporary clone, which npm makes to install the library from git. npm sets this variable there, and packs the
 * folder afterwards.
 *
 * @see https://github.com/npm/pacote/blob/main/lib/git.js
 */
const IS_CHECKOUT_OF_NPM = process.env._PACOTE_NO_PREPARE_ !== undefined;

/** Turns the folder into the published library. In a clone that people work in, tsx would run the compiled files. */
function prepare(): void {
  const library = join(REPOSITORY, "dist/package");
  stageLibrary(REPOSITORY, library);
  compileLibrary(library);
  rmSync(join(REPOSITORY, "lib"), { recursive: true });
  for (const name of ["lib", ".jsii", "package.json"]) {
    cpSync(join(library, name), join(REPOSITORY, name), { recursive: true });
  }
}

if (IS_CHECKOUT_OF_NPM) prepare();
