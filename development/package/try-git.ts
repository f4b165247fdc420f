import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { macosPath } from "../macos/macos-path";
import { commandsBelow } from "./documented";
import { checkTypes, readmeProgram, readPage, runCommands, synthesize } from "./project";
import { rehearseWithCdktf } from "./rehearse";
import { checkInstalled } from "./shipped-files";
import { REPOSITORY } from "../repository";

/** Tries the installation from git with only the programs that a user has on macOS. Then it deploys with cdktf. */
export function tryGit(project: string): void {
  const { PATH } = process.env;
  process.env.PATH = macosPath(dirname(project));
  try {
    installAndSynthesize(project);
  } finally {
    process.env.PATH = PATH;
  }
  runCommands(project, commandsBelow("The cdktf command", readPage("docs/install.md")));
  rehearseWithCdktf(project);
}

/**
 * Installs library and commands from git, as from a repository on a server, and synthesizes the README's program, as an ES module here and
 * CommonJS in the other trials.
 */
function installAndSynthesize(project: string): void {
  writeFileSync(
    join(project, "package.json"),
    JSON.stringify({ name: "trial", private: true, type: "module" }),
  );
  const install = commandsBelow("From git", readPage("docs/install.md"));
  runCommands(project, install.replaceAll("/path/to/cdktf-mesos", REPOSITORY));

  const program = readmeProgram().replaceAll('/lib/provider"', '/lib/provider/index.js"');
  runCommands(project, "npm install typescript @types/node");
  checkTypes(project, { program });
  synthesize(project, program, "installed from git, an ES module");
  checkInstalled(REPOSITORY, project);
}
