import { readFileSync } from "node:fs";
import { Command } from "commander";
import type { Flags } from "../../../machines/agent/copy/messages";
import type { Context } from "../../../machines/agent/copy/system/local-end";
import { cluster } from "../../../client/cluster/chosen-cluster";
import { streamOn } from "../../../client/cluster/ssh/stream";
import { clusterHelp } from "../../command-line/help";
import { wholeNumber } from "../../command-line/parsers";
import { COMMAND, progress, warn } from "../../../client/terminal/print";
import { printable } from "../../../client/terminal/text";
import { onEndSignals } from "../../../client/terminal/interrupt";
import type * as Copy from "../../../machines/agent/copy/main";
import { Meter } from "./meter";
import { endsOf } from "./places";
import { agentProgramFile } from "./program";
import { type Choice, remotesOf } from "./remotes";
import { recordChange } from "../../../client/cluster/releases/record";
import { machineName } from "../../../client/cluster/machine-names";

const HELP = `
A copy into an existing folder keeps the source's name; end the source with /.
to copy only its contents. Files go to all replicas, and come from one. While a
service is stopped, the paths in its volumes still work. Nothing is replaced
until the whole copy has arrived. A path in a container starts at /, not in its
working folder, and takes no wildcards. Volumes also work while Mesos is down.

--replace needs a folder in a volume whose services are stopped. The agent keeps
the old folder until you delete it.

Examples:
  ${COMMAND} cp dump.sql db:/tmp/
  ${COMMAND} cp web:/var/www/html/uploads .
  ${COMMAND} cp photos/. media:/           into the volume media
  ${COMMAND} cp - web:/srv < site.tar.gz
${clusterHelp("the copy is complete")}
  130  you pressed Ctrl-C`;

export const command: Command = new Command("cp")
  .description("Copy files and folders between this computer and a container or a volume.")
  .argument("<source>", "a local path, SERVICE:PATH, VOLUME:PATH, or - to read a tar archive")
  .argument("<target>", "the same; - prints a tar archive")
  .option("--index <number>", "only this replica, counted from 1", wholeNumber)
  .option("--all", "also the replicas that do not run, through their volumes")
  .option("-a, --archive", "keep the source's user and group ids")
  .option("-L, --follow-link", "if the source is a link, copy what it points to")
  .option("--volume", "mean the volume, if a service has the same name")
  .option("--replace", "replace the target folder instead of merging with it")
  .option("--force", "copy even if that may damage a database")
  .option("-q, --quiet", "print only warnings and errors")
  .addHelpText("after", HELP)
  .action(copy);

async function copy(
  source: string,
  target: string,
  options: Flags & Choice & { quiet?: boolean },
): Promise<void> {
  const ends = endsOf(source, target);
  const { isUpload, local } = ends;
  const isTar = local === "-";
  if (isTar && (isUpload ? process.stdin : process.stdout).isTTY)
    throw new Error("- means a tar archive, so it needs a pipe or a file instead of a terminal");
  if (options.replace && !isUpload) throw new Error("--replace is for a copy into a volume");
  const deployed = await cluster();
  const remotes = await remotesOf(deployed, ends, options);
  const { program, sizeText, copyFromAgent, copyToAgents } = loadProgram();
  const [meter, warned] = [new Meter(sizeText), new Set<string>()];
  let outcome = isTar && !isUpload ? "the archive is incomplete" : "no file has changed";
  const context: Context = {
    program,
    flags: options,
    connect: (host, line) => streamOn(deployed, host, line),
    see: (piece, whole) => options.quiet || meter.see(piece, whole),
    committing: () => (outcome = "the target has either all old files or all new ones"),
    keeping: (host, path) => {
      meter.clear();
      if (!options.quiet)
        progress(
          `the old folder is kept; to delete it, run:\n  npx ${COMMAND} ssh ${machineName(deployed, host)} -- sudo rm -r ${printable(path)}`,
        );
    },
    warn: (text) => {
      meter.clear();
      if (!warned.has(text)) warn(printable(text));
      warned.add(text);
    },
  };
  // An exit removes the local stage, and closes the input of ssh, after which the agent removes its own.
  onEndSignals((exitCode) => {
    context.warn(`interrupted; ${outcome}`);
    process.exit(exitCode);
  });
  try {
    if (isUpload) await copyToAgents(isTar ? process.stdin : local, remotes, context);
    else for (const remote of remotes) await copyFromAgent(remote, isTar ? process.stdout : local, context);
  } catch (error) {
    throw new Error([...(error as Error).message.split("\n").map(printable), outcome].join("\n"), {
      cause: error,
    });
  } finally {
    meter.clear();
    if (isTar && isUpload) process.stdin.destroy();
  }
  const names = [...new Set(remotes.map(({ name }) => name))].join(", ");
  if (isUpload) await recordChange(deployed, { action: "cp", detail: `to ${target}` });
  if (!options.quiet) progress(`copied ${meter.amount} ${isUpload ? "to" : "from"} ${names}`);
}

/** Loads the bundle of `machines/agent/copy`. `program` is its text. */
export function loadProgram(): typeof Copy & { readonly program: Buffer } {
  const file = agentProgramFile("copy");
  return { ...(require(file) as typeof Copy), program: readFileSync(file) };
}
