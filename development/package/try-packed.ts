import { throws } from "node:assert";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { programs } from "./documented";
import { checkTypes, readmeProgram, readPage, synthesize } from "./project";
import { checkInstalled } from "./shipped-files";
import { networkProgram, tryProvider } from "./simulated-cloud";
import { REPOSITORY } from "../repository";

/**
 * Compares the installed package with this repository, runs every program of the README, and deploys a network with the tools. Other
 * trials deploy the README's program, which would take too long for the gate.
 */
export function tryPacked(project: string): void {
  checkInstalled(REPOSITORY, project);
  checkExports(project);

  const ofReadme = programs(readPage("README.md"));
  const network = networkProgram();
  const named = ofReadme.map((program, index) => [`readme-${index + 1}`, program]);
  checkTypes(project, { ...Object.fromEntries(named), network });
  ofReadme.forEach((program, index) => {
    synthesize(project, program, `README.md, ts block ${index + 1}`);
  });
  tryEsModule(project);
  synthesize(project, network, "a network");
  rmSync(join(project, "cdktf.out"), { recursive: true });
  const count = tryProvider(project);
  process.stdout.write(`provider: ${count} resources deployed, unchanged, destroyed\n`);
}

/** The cdktf.json of a project from `new` loads one file of the library by its path. No other file can be imported. */
function checkExports(project: string): void {
  const { resolve } = createRequire(join(project, "main.ts"));
  resolve("cdktf-mesos/lib/app/preload");
  throws(() => resolve("cdktf-mesos/lib/errors"), { code: "ERR_PACKAGE_PATH_NOT_EXPORTED" });
}

/** Synthesizes the README's program, unchanged, in a project of ES modules. */
function tryEsModule(project: string): void {
  const folder = join(project, "es-module");
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }));
  synthesize(folder, readmeProgram(), "README.md, as an ES module");
  rmSync(folder, { recursive: true });
}
