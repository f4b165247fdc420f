import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { Inspection } from "../../lib/compose/inspection";
import { nameFromFolder } from "./application-name";
import { fromLibrary } from "./library";
import { applicationName } from "./template-files";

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

/** The name that the Compose project gives itself, or else one from its folder. */
function proposedName({ files = ["."], envFiles }: Options): string {
  const { projectNameOf } = fromLibrary(
    "./lib/compose/application-files",
  ) as typeof import("../../lib/compose/application-files");
  const absolute = (file: string) => path.resolve(file);
  const name = projectNameOf({ files: files.map(absolute), envFiles: envFiles?.map(absolute) });
  if (name !== undefined) return applicationName(name);
  const first = absolute(files[0] ?? ".");
  return nameFromFolder(fs.statSync(first).isDirectory() ? first : path.dirname(first));
}
