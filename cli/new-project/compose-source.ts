/** Reads the Compose files of a new project. */
import * as fs from "node:fs";
import * as path from "node:path";
import { attempt } from "../../lib/contracts/attempt";
import type { WebPort } from "../../lib/compose/web-port";
import { printable } from "../../client/terminal/text";
import type { Inspection } from "../../lib/compose/inspection";
import { applicationName, isGeneric } from "./application-name";
import type { ClusterOptions } from "./cluster-options";
import { type ComposeSource, routeLines } from "./compose-program";
import { inspectCompose, serviceOptions, usesFolderName } from "./inspect-compose";
import { choosePage } from "./page-choice";
import { remediesIn, remedyLines, type ServiceFlags } from "./service-flags";
import type { Surroundings } from "./surroundings";

/** The options of `new` that affect a Compose file. */
export interface SourceOptions extends ClusterOptions, ServiceFlags {
  /** `SERVICE[:PORT]`. */
  readonly page?: string;
}

/** @throws Error with all that is refused in the files, or if an option names something that they lack */
export async function composeSource(
  files: readonly string[],
  project: string,
  options: SourceOptions,
  around: Surroundings,
): Promise<ComposeSource> {
  const name = isGeneric(project) ? undefined : applicationName(project);
  const remedies = remediesIn(options);
  const visitors =
    options.public || options.address?.includes("0.0.0.0/0") ? { portCidrs: ["0.0.0.0/0"] } : {};
  const inspect = (page?: WebPort) => {
    const props = { files: [...files], applicationName: name, services: serviceOptions(remedies, page) };
    return accepted(inspectCompose({ ...props, ...visitors }, !options.host && !options.hosts));
  };
  const proposal = inspect();
  const page = await choosePage(options.page, proposal, around);
  const inspection = page ? inspect(page) : proposal;
  for (const line of inspection.findings.warning) around.print(`warning: ${line}`);
  if (usesFolderName(files))
    around.print(
      "warning: COMPOSE_PROJECT_NAME is the name of the Compose file's folder. Set it in .env, so that a clone with another name deploys the same.",
    );
  for (const line of routeLines(inspection)) around.print(`route: ${line}`);
  return {
    inspection,
    remedies,
    files: files.map((file) => path.relative(realPath(project), fileLocation(file))),
  };
}

function accepted(inspection: Inspection): Inspection {
  const { refused } = inspection.findings;
  if (refused.length === 0) return inspection;
  const lines = [
    "the Compose file cannot run here:",
    ...refused.map((line) => `  ${line}`),
    "no project was created; change the file, or override it with a second --compose",
    ...remedyLines(inspection.remedies).map(printable),
  ];
  throw new Error(lines.join("\n"));
}

/** Whether a project is within the folder of a Compose file. */
export function isBeside(file: string, project: string): boolean {
  const folder = fs.statSync(file).isDirectory() ? file : path.dirname(file);
  return realPath(project).startsWith(path.join(realPath(folder), "/"));
}

/** A path through a linked folder would leave the repository, and return by its name. The file itself may be a link. */
function fileLocation(file: string): string {
  return fs.statSync(file).isDirectory()
    ? realPath(file)
    : path.join(realPath(path.dirname(file)), path.basename(file));
}

/** Also for a folder that does not exist yet. */
function realPath(folder: string): string {
  return (
    attempt(() => fs.realpathSync(folder)) ?? path.join(realPath(path.dirname(folder)), path.basename(folder))
  );
}
