import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { command } from "./command";
import { commandsBelow } from "./documented";
import { readmeProgram, readPage, runCommands, synthesize } from "./project";
import { rehearseWithCdktf } from "./rehearse";
import { checkInstalled } from "./shipped-files";
import { REPOSITORY } from "../repository";

/** Installs the tarball with pnpm, which fails for any install script. Then it adds the cdktf command, and deploys with that. */
export function tryPnpm(project: string): void {
  const run = installWith("pnpm", "pnpm", project);
  const [, settings = "", commands = ""] =
    /^```yaml\n([^]*?)^```\n+```sh\n([^]*?)^```$/m.exec(readPage("docs/install.md")) ?? [];
  writeFileSync(join(project, "pnpm-workspace.yaml"), settings);
  writeFileSync(
    join(project, "cdktf.json"),
    JSON.stringify({ language: "typescript", app: "npx tsx main.ts" }),
  );
  run(commands);
  rehearseWithCdktf(project);
}

/** Installs the tarball with the newest Yarn. */
export function tryYarn(project: string): void {
  const ofNpm = (name: string) => command(project, "npm", "config", "get", name).trim();
  const authorities = ofNpm("cafile");
  writeFileSync(
    join(project, ".yarnrc.yml"),
    JSON.stringify({
      nodeLinker: "node-modules",
      npmRegistryServer: ofNpm("registry"),
      httpsCaFilePath: authorities === "null" ? undefined : authorities,
    }),
  );
  installWith("@yarnpkg/cli-dist", "Yarn", project);
}

/**
 * Runs the manual's command for a package manager, and synthesizes the README's program.
 *
 * @param manager its package on npm
 * @returns a function that runs more commands with it
 */
function installWith(manager: string, heading: string, project: string): (commands: string) => void {
  const folder = join(dirname(project), "manager");
  runCommands(project, `npm install --prefix ${folder} ${manager}`);
  const run = (commands: string) =>
    runCommands(project, `PATH=${folder}/node_modules/.bin:$PATH\n${commands}`);
  writeFileSync(join(project, "package.json"), JSON.stringify({ name: "trial", private: true }));
  run(commandsBelow(heading, readPage("docs/install.md")));
  checkInstalled(REPOSITORY, project);
  synthesize(project, readmeProgram(), `installed with ${heading}`);
  return run;
}
