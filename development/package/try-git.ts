import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { commandsBelow } from "./documented";
import { checkTypes, readmeProgram, readPage, REPOSITORY, runCommands, synthesize } from "./project";
import { checkBundled, checkScripts } from "./shipped-files";

/**
 * Installs the library from git, as from a repository on a server, and synthesizes the README's program, as an ES module here and
 * CommonJS in the other trials. Those deploy it: here only the way to the library is another.
 */
export function tryGit(project: string): void {
  writeFileSync(
    join(project, "package.json"),
    JSON.stringify({ name: "trial", private: true, type: "module" }),
  );
  const install = commandsBelow("From git", readPage("docs/install.md"));
  runCommands(project, install.replaceAll("/path/to/cdktf-mesos", REPOSITORY));

  const program = readmeProgram().replaceAll('/lib/provider"', '/lib/provider/index.js"');
  checkTypes(project, { program });
  synthesize(project, program, "installed from git, an ES module");
  checkScripts(join(REPOSITORY, "lib"), join(project, "node_modules/cdktf-mesos/lib"));
  checkBundled(join(project, "node_modules/cdktf-mesos"));
}
