import { dirname, join } from "node:path";
import { macosPath } from "../macos/macos-path";
import { command } from "./command";
import { rehearse } from "./rehearse";
import { REPOSITORY } from "../repository";

/**
 * Creates a project from the clone, as the README does, with only the programs of macOS. Then it rehearses the project unchanged.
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
