import { cpSync, existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { runMain } from "../run-main";
import { addCommands, stageLibrary } from "../../cli/new-project/stage";
import { command } from "./command";
import { buildWheel } from "./python";
import { compileSamples, generateSourceCode } from "./source-code";
import { compileLibrary } from "./compile-library";
import { REPOSITORY } from "../repository";

const DIST = join(REPOSITORY, "dist");

/**
 * Compiles the library with jsii, and packs it with the commands to `dist/`; with `--python` also as a wheel. With `--source-code` it
 * also writes the source code of the packages for Java, C# and Go.
 */
function build(): void {
  const [python, sourceCode] = ["--python", "--source-code"].map((flag) => process.argv.includes(flag));
  removePackages(python ? [".tgz", ".whl"] : [".tgz"]);
  const library = join(DIST, "package");
  stageLibrary(REPOSITORY, library);
  compileLibrary(library);
  packWithCommands(library);
  if (python || sourceCode) {
    compileSamples(library);
    const generated = join(DIST, sourceCode ? "source-code" : "python-package");
    // all languages at once: the generator first reads every resource of the AWS provider
    generateSourceCode(library, generated, [
      ...(python ? (["python"] as const) : []),
      ...(sourceCode ? (["java", "dotnet", "go"] as const) : []),
    ]);
    if (python) process.stdout.write(`dist/${buildWheel(join(generated, "python"), DIST)}\n`);
    if (sourceCode) process.stdout.write("dist/source-code: Java, C# and Go\n");
  }
}

/** Removes the packages of earlier builds: the manual's commands match every version in `dist/`. */
function removePackages(extensions: readonly string[]): void {
  const files = existsSync(DIST) ? readdirSync(DIST) : [];
  for (const file of files.filter((name) => extensions.some((extension) => name.endsWith(extension))))
    rmSync(join(DIST, file));
}

/** Packs a copy, because the tools of jsii go on to read the library alone. */
function packWithCommands(library: string): void {
  const copy = join(DIST, "npm-package");
  rmSync(copy, { recursive: true, force: true });
  cpSync(library, copy, { recursive: true });
  addCommands(REPOSITORY, copy);
  pack(copy);
}

function pack(stage: string): void {
  const [packed] = JSON.parse(command(stage, "npm", "pack", "--json", "--pack-destination", DIST)) as {
    filename: string;
    files: unknown[];
  }[];
  process.stdout.write(`dist/${packed?.filename}: ${packed?.files.length} files\n`);
}

runMain("build", build);
