/**
 * `node --require tsx/cjs pack.ts FOLDER` packs this version into an empty folder. The `upgrade` of the version that a
 * project has runs this file, because only a clone knows how it is compiled. So keep its path and its argument.
 */
import { findOrigin, packOrigin } from "../../cli/new-project/packages";

const interrupt = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => interrupt.abort());
packOrigin(findOrigin(), process.argv[2] ?? ".", () => undefined, interrupt.signal).catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
});
