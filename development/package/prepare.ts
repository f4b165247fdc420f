/**
 * Compiles the package for an installation from git. package.json runs this only where npm sets `_PACOTE_NO_PREPARE_`, which marks
 * its temporary clone.
 *
 * @see https://github.com/npm/pacote/blob/main/lib/git.js
 */
import { runMain } from "../run-main";
import { replaceSources } from "./replace-sources";

if (!process.env._PACOTE_NO_PREPARE_)
  throw new Error("this replaces the sources, so only npm may run it; use npm run build");

runMain("prepare", replaceSources);
