import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { Inspection } from "../../lib/compose/inspection";
import { applicationName, nameFromFolder } from "./application-name";
import { fromLibrary } from "./library";

export type { Inspection };

type Library = typeof import("../../lib/compose/inspection");
type Options = Parameters<Library["inspectCompose"]>[0];

/**
 * Asks the library what would become of a Compose file. Without an `applicationName`, it proposes one.
 *
 * @throws Error if a file is missing, or the library is not installed
 */
export function inspectCompose(options: Options): Inspection {
  const missing = [...(options.files ?? []), ...(options.envFiles ?? [])].find(
    (file) => !fs.existsSync(file),
  );
  if (missing !== undefined) throw new Error(`there is no file ${JSON.stringify(missing)}; correct the path`);
  const outdir = fs.mkdtempSync(path.join(os.tmpdir(), "cdktf-mesos-compose-"));
  try {
    fromLibrary("./lib/app/preload");
    const name = options.applicationName ?? proposedName(options);
    return (fromLibrary("./lib/compose/inspection") as Library).inspectCompose(
      { ...options, applicationName: name },
      outdir,
    );
  } catch (error) {
    // These commands have no construct whose path could help.
    throw new Error((error as Error).message.replace(/^compose\/Application: /, ""), { cause: error });
  } finally {
    fs.rmSync(outdir, { recursive: true, force: true });
  }
}

/** Whether the files use the name of their project, and get it from their folder, which each clone may name differently. */
export function usesFolderName(files: readonly string[]): boolean {
  const { filesIn } = fromLibrary(
    "./lib/compose/reading/project",
  ) as typeof import("../../lib/compose/reading/project");
  const usesName = files
    .flatMap((file) => (fs.statSync(file).isDirectory() ? filesIn(file) : file))
    .some((file) => /\$\{?COMPOSE_PROJECT_NAME\b/.test(fs.readFileSync(file, "utf8")));
  return usesName && ownName({ files: [...files] }) === undefined;
}

/** The name that the Compose project gives itself. */
function ownName({ files = ["."], envFiles }: Options): string | undefined {
  const { projectNameOf } = fromLibrary(
    "./lib/compose/application-files",
  ) as typeof import("../../lib/compose/application-files");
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
