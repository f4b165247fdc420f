import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { stageLibrary } from "../../tools/new-project/stage";
import { command } from "./command";
import { extractCommit, FIRST_RELEASE } from "./extract-commit";
import { compileLibrary } from "./compile-library";

const REPOSITORY = join(__dirname, "../..");
const DIST = join(REPOSITORY, "dist");

/** Fails if the library in `dist/package` lacks part of the first release's public API, or accepts less than that did. */
function compareApi(): void {
  mkdirSync(DIST, { recursive: true });
  const released = join(DIST, "released-package");
  const source = mkdtempSync(join(DIST, "released-"));
  try {
    extractCommit(
      REPOSITORY,
      FIRST_RELEASE,
      ["lib", "package.json", "README.md", "LICENSE", "CHANGELOG.md"],
      source,
    );
    symlinkSync(join(REPOSITORY, "node_modules"), join(source, "node_modules"));
    stageLibrary(source, released);
    compileLibrary(released);
    command(
      REPOSITORY,
      process.execPath,
      require.resolve("jsii-diff/bin/jsii-diff"),
      released,
      join(DIST, "package"),
    );
  } finally {
    rmSync(source, { recursive: true });
  }
  process.stdout.write(`the public API still has everything from the first release, ${FIRST_RELEASE}\n`);
}

try {
  compareApi();
} catch (error) {
  process.stderr.write(`api: ${(error as Error).message}\n`);
  process.exitCode = 1;
}
