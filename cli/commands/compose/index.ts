import { Command } from "commander";
import { collect } from "../../command-line/parsers";
import { addServiceFlags, remediesIn, type ServiceFlags } from "../../new-project/service-flags";
import { COMMAND, print } from "../../../client/terminal/print";

const HELP = `
It needs no project and changes nothing. It reads .env and the shell's variables as Docker Compose does, and prints the names
of secrets, but no values. Later files override earlier ones. A folder stands for the files in COMPOSE_FILE, or else for its
compose.yaml and compose.override.yaml.

It also names the deliberate differences from Docker that affect the file, as far as the file shows that.

Exit codes:
  0  the file can run
  1  something in it is refused

Examples:
  $ npx ${COMMAND} compose ../blog/compose.yaml
  $ npx ${COMMAND} compose compose.yaml compose.prod.yaml --profile workers
  $ npx ${COMMAND} new ../blog-cluster --compose ../blog/compose.yaml`;

interface Options extends ServiceFlags {
  readonly envFile?: string[];
  readonly profile?: string[];
  readonly json?: boolean;
}

export const command: Command = new Command("compose")
  .description("Show what would become of a Compose file: what runs, what is open, kept and refused.")
  .argument("[files...]", "Compose files, or a folder with a compose.yaml (default: this folder)")
  .option("--env-file <file>", "read variables from this file instead of .env; may be repeated", collect)
  .option("--profile <name>", "also run the services of this profile; may be repeated", collect)
  .option("--json", "print JSON")
  .addHelpText("after", HELP)
  .action((given: string[], { envFile: envFiles, profile: profiles, json, ...flags }: Options) => {
    const { inspectCompose, serviceOptions } =
      require("../../new-project/inspect-compose") as typeof import("../../new-project/inspect-compose");
    const { reportLines } = require("./report") as typeof import("./report");
    const files = given.length > 0 ? given : ["."];
    const remedies = remediesIn(flags);
    const inspection = inspectCompose({ files, envFiles, profiles, services: serviceOptions(remedies) });
    print(
      json
        ? JSON.stringify(inspection, undefined, 2)
        : reportLines(inspection, files, { envFiles, profiles, remedies }).join("\n"),
    );
    process.exitCode = inspection.findings.refused.length > 0 ? 1 : 0;
  });

addServiceFlags(command);
