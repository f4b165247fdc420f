import { createRequire } from "node:module";
import { Command } from "commander";
import { collect } from "../command-line/parsers";
import { TOOLS_COMMAND } from "../terminal/command-name";
import { print } from "../terminal/print";

const require = createRequire(__filename);

const HELP = `
The project has a small web application with its Dockerfile in web/. Its main.ts declares a cluster of three machines, the
application with a route, PostgreSQL with a volume and backups, and a nightly job. The cluster gets the name of the folder.

With --compose, it runs the services of that file instead, on agents that are large enough. The port that looks like the web page
gets a route, which only your own address may use until you change main.ts. A file for Traefik or nginx-proxy gets the routes
of that proxy instead; if they need certificates from Let's Encrypt, everyone reaches them.

The library and these tools are copied into vendor/, so every clone of the project can install them with npm ci. All other
packages come from npm. The first project takes longer, because the library is compiled; ~/.cache/cdktf-mesos keeps the result.

Examples:
  $ npx ${TOOLS_COMMAND} new ../notes
  $ npx ${TOOLS_COMMAND} new ../notes --hosts
  $ npx ${TOOLS_COMMAND} new ../blog-cluster --compose ../blog/compose.yaml`;

export const command: Command = new Command("new")
  .description("Create a project with an example application, or for a Compose file.")
  .argument("<folder>", "a new or empty folder")
  .option("--hosts", "run on three machines of your own instead of AWS")
  .option("--compose <file>", "run this Compose file; repeat it for overrides", collect)
  .addHelpText("after", HELP)
  .action(
    async (folder: string, { hosts, compose }: { readonly hosts?: boolean; readonly compose?: string[] }) => {
      const { newProject } =
        require("../new-project/new-project") as typeof import("../new-project/new-project");
      const interrupt = new AbortController();
      for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => interrupt.abort());
      await newProject({ folder, kind: hosts ? "hosts" : "aws", compose, print, signal: interrupt.signal });
    },
  );
