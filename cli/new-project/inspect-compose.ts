import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import "../../lib/app/preload";
import { exists } from "../../lib/contracts/existence";
import { ComposeMount } from "../../lib/compose/planning/compose-service-options";
import { filesIn } from "../../lib/compose/reading/project";
import { projectNameOf } from "../../lib/compose/application-files";
import { inspectCompose as inspect, type Inspection } from "../../lib/compose/inspection";
import type { Remedy } from "../../lib/compose/remedies";
import type { WebPort } from "../../lib/compose/web-port";
import { applicationName, nameFromFolder } from "./application-name";
import { choicesFor } from "./service-flags";
import { PropertyError, ValidationError } from "../../lib/errors";

type Options = Parameters<typeof inspect>[0];

/**
 * Asks the library what would become of a Compose file. Without an `applicationName`, it proposes one.
 *
 * @throws Error if a file is missing
 */
export function inspectCompose(options: Options, mayBeOnAws = true): Inspection {
  const missing = [...(options.files ?? []), ...(options.envFiles ?? [])].find((file) => !exists(file));
  if (missing !== undefined) throw new Error(`there is no file ${JSON.stringify(missing)}; correct the path`);
  using outdir = fs.mkdtempDisposableSync(path.join(os.tmpdir(), "cdktf-mesos-compose-"));
  try {
    const name = options.applicationName ?? proposedName(options);
    return inspect({ ...options, applicationName: name }, outdir.path, mayBeOnAws);
  } catch (error) {
    throw error instanceof ValidationError ? new Error(forCommand(error), { cause: error }) : error;
  }
}

/** These commands have flags in place of `services`, and no construct whose path could help. */
function forCommand(error: ValidationError): string {
  if (!(error instanceof PropertyError)) return error.text;
  const service = /^services\.(.*)\.mounts$/.exec(error.property ?? "")?.[1];
  if (service !== undefined) return `the options for ${service} ${error.rule}`;
  return error.property === "services" ? `the options ${error.rule}` : error.text;
}

/** The property `services` for the flags of a command. */
export function serviceOptions(remedies: readonly Remedy[], page?: WebPort): Options["services"] {
  const entries = [...remedies, ...(page ? [page] : [])].map(({ service }) => {
    const { skip, skipRoutes, ignoreKeys, mounts } = choicesFor(service, remedies);
    const options = {
      skip,
      ignoreKeys,
      mounts: Object.fromEntries([...mounts].map(([target, kind]) => [target, ComposeMount[kind]])),
      ...(skipRoutes && { routes: [] }),
      ...(page?.service === service && { routes: [{ port: page.port }] }),
    };
    return [service, options] as const;
  });
  return Object.fromEntries(entries);
}

/** Whether the files use the name of their project, and get it from their folder, which each clone may name differently. */
export function usesFolderName(files: readonly string[]): boolean {
  const usesName = files
    .flatMap((file) => (fs.statSync(file).isDirectory() ? filesIn(file) : file))
    .some((file) => /\$\{?COMPOSE_PROJECT_NAME\b/.test(fs.readFileSync(file, "utf8")));
  return usesName && ownName({ files: [...files] }) === undefined;
}

/** The name that the Compose project gives itself. */
function ownName({ files = ["."], envFiles }: Options): string | undefined {
  const absolute = (file: string) => path.resolve(file);
  return projectNameOf({ files: files.map(absolute), envFiles: envFiles?.map(absolute) });
}

/** That name, or else one from its folder. */
function proposedName(options: Options): string {
  const name = ownName(options);
  if (name !== undefined) return applicationName(name);
  const first = path.resolve(options.files?.[0] ?? ".");
  return nameFromFolder(fs.statSync(first).isDirectory() ? first : path.dirname(first));
}
