import { cpSync, existsSync, mkdirSync, mkdtempDisposableSync, renameSync } from "node:fs";
import { join } from "node:path";
import { runMain } from "../run-main";
import { readJson } from "../../cli/new-project/json-file";
import { DOCUMENTS, stageSources } from "../../cli/new-project/stage";
import { cacheFolder } from "../../client/system/programs";
import { command } from "./command";
import { checkOutRelease, DOCUMENTED_RELEASE } from "./extract-commit";
import { compileLibrary } from "./compile-library";
import { REPOSITORY } from "../repository";

const DIST = join(REPOSITORY, "dist");
const REMOVALS = join(__dirname, "api-removals.txt");

/** Fails if the library in `dist/package` lacks part of a release's public API, or accepts less than that did, apart from `REMOVALS`. */
function compareApi(release: string): void {
  mkdirSync(DIST, { recursive: true });
  const released = join(DIST, `package-of-${release}`);
  using source = mkdtempDisposableSync(join(DIST, "released-"));
  checkOutRelease(source.path, release, DOCUMENTS);
  stageSources(source.path, released);
  addAssembly(release, released);
  command(
    REPOSITORY,
    process.execPath,
    require.resolve("jsii-diff/bin/jsii-diff"),
    // The package is experimental, for which a break would only be a warning.
    "--error-on=all",
    "--keys",
    `--ignore-file=${REMOVALS}`,
    released,
    join(DIST, "package"),
  );
  process.stdout.write(
    `the public API still has everything from release ${release}, apart from the listed removals\n`,
  );
}

/** Gives a staged release its `.jsii`. Releases never change, so each is compiled once for a version of jsii. */
function addAssembly(release: string, stage: string): void {
  const { version } = readJson<{ version: string }>(require.resolve("jsii/package.json"));
  const cached = join(cacheFolder(), "assemblies", `${release}-${version}.jsii`);
  const assembly = join(stage, ".jsii");
  if (existsSync(cached)) return cpSync(cached, assembly);
  compileLibrary(stage);
  // Another run must not see half a file.
  cpSync(assembly, `${cached}.${process.pid}`);
  renameSync(`${cached}.${process.pid}`, cached);
}

runMain("api", () => compareApi(DOCUMENTED_RELEASE));
