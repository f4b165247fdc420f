import { dirname, join } from "node:path";
import { macosPath } from "../macos/macos-path";
import { command } from "./command";
import { commandsBelow } from "./documented";
import { readPage, runCommands } from "./project";
import { rehearse, rehearseWithCdktf } from "./rehearse";
import { REPOSITORY } from "../repository";

/**
 * Creates a project from the clone with only the programs of macOS. Then it rehearses the project unchanged.
 * CI cannot pull the base image of its Dockerfile.
 */
export function tryNew(project: string): void {
  command(
    REPOSITORY,
    "env",
    `PATH=${macosPath(dirname(project))}`,
    process.execPath,
    join(REPOSITORY, "tools/bin/cdktf-mesos.js"),
    "new",
    project,
    "--address",
    "198.51.100.4",
    "--public",
  );
  rehearse(project, ["--no-build"]);
}

/** Creates the README's first project with its command, and deploys it unchanged with cdktf. */
export function tryReadme(project: string): void {
  const [create = ""] =
    /^npx cdktf-mesos new [^#\n]*/m.exec(commandsBelow("In your own stack", readPage("README.md"))) ?? [];
  runCommands(REPOSITORY, create.replace("../payments", project));
  rehearseWithCdktf(project);
}
