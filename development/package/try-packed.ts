import { match } from "node:assert";
import { cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { command } from "./command";
import { programs } from "./documented";
import { readManifest, tarball } from "./manifest";
import { checkTypes, readmeProgram, readPage, REPOSITORY, runCommands, synthesize } from "./project";
import { checkInstalled, checkWhole } from "./shipped-files";
import { networkProgram, tryProvider } from "./simulated-cloud";

const TOOLS = join(REPOSITORY, "tools");

/**
 * Compares the installed package with this repository, runs every program of the README, and deploys a network with the tools. The
 * README's program is deployed after the move to cdktn.
 */
export function tryPacked(project: string): void {
  checkInstalled(REPOSITORY, project);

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
  process.stdout.write(`cdktf-mesos-tools provider: ${count} resources deployed, unchanged, destroyed\n`);
  tryToolsPackage(project);
}

/** Synthesizes the README's program, unchanged, in a project of ES modules. */
function tryEsModule(project: string): void {
  const folder = join(project, "es-module");
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }));
  synthesize(folder, readmeProgram(), "README.md, as an ES module");
  rmSync(folder, { recursive: true });
}

/** Adds `cdktf-mesos-tools`, as the instructions of earlier releases do. Both packages then offer the same commands. */
function tryToolsPackage(project: string): void {
  runCommands(project, `npm install ../cdktf-mesos/dist/${tarball(readManifest(TOOLS))}`);
  checkInstalled(REPOSITORY, project);
  checkWhole(TOOLS, join(project, "node_modules/cdktf-mesos-tools"));
  useTools(project);

  // The `upgrade` of 0.4.0 installs a copy of the new version's commands instead.
  const [tools, kept] = [join(project, "node_modules/cdktf-mesos-tools"), join(project, "forwarder")];
  renameSync(tools, kept);
  cpSync(join(project, "node_modules/cdktf-mesos/tools"), tools, { recursive: true });
  useTools(project);
  rmSync(tools, { recursive: true });
  renameSync(kept, tools);
}

/** Runs a command of `cdktf-mesos-tools`, and imports a file that uses the library, in both kinds of modules. */
function useTools(project: string): void {
  const help = command(project, "node_modules/cdktf-mesos-tools/bin/cdktf-mesos-tools.js", "--help");
  match(help, /^Usage: cdktf-mesos-tools /);
  const program = `import { manifestUrl } from "cdktf-mesos-tools/deploy/pull/registries";
console.log(manifestUrl("redis:7"));`;
  for (const file of ["imports.ts", "imports.mts"]) {
    writeFileSync(join(project, file), program);
    match(command(project, "node_modules/.bin/tsx", file), /library\/redis\/manifests\/7/);
    rmSync(join(project, file));
  }
}
