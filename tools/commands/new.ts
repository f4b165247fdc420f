import { createRequire } from "node:module";
import { Command } from "commander";
import { TOOLS_COMMAND } from "../terminal/command-name";
import { print } from "../terminal/print";

const require = createRequire(__filename);

const HELP = `
The project has a small web application with its Dockerfile in web/. Its main.ts declares a cluster of three machines, the
application with a route, PostgreSQL with a volume and backups, and a nightly job. The cluster gets the name of the folder.

The library and these tools are copied into vendor/, so every clone of the project can install them with npm ci. All other
packages come from npm. The first project takes longer, because the library is compiled; ~/.cache/cdktf-mesos keeps the result.

Examples:
  $ npx ${TOOLS_COMMAND} new ../notes
  $ npx ${TOOLS_COMMAND} new ../notes --hosts`;

export const command: Command = new Command("new")
  .description("Create a project with a web application, a database, backups and a nightly job.")
  .argument("<folder>", "a new or empty folder")
  .option("--hosts", "run on three machines of your own instead of AWS")
  .addHelpText("after", HELP)
  .action(async (folder: string, { hosts }: { readonly hosts?: boolean }) => {
    const { newProject } =
      require("../new-project/new-project") as typeof import("../new-project/new-project");
    const interrupt = new AbortController();
    for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => interrupt.abort());
    await newProject({ folder, kind: hosts ? "hosts" : "aws", print, signal: interrupt.signal });
  });
