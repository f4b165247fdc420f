import * as fs from "node:fs";
import { createRequire } from "node:module";
import * as os from "node:os";
import * as path from "node:path";
import type { Inspection } from "../../lib/compose/inspection";
import { findOrigin } from "./packages";

export type { Inspection };

type Library = typeof import("../../lib/compose/inspection");

/**
 * Asks the library what would become of a Compose file.
 *
 * @throws Error if a file is missing, or the library is not installed
 */
export function inspectCompose(options: Parameters<Library["inspectCompose"]>[0]): Inspection {
  const missing = [...(options.files ?? []), ...(options.envFiles ?? [])].find(
    (file) => !fs.existsSync(file),
  );
  if (missing !== undefined) throw new Error(`there is no file ${JSON.stringify(missing)}; correct the path`);
  const load = createRequire(path.join(findOrigin().library, "package.json"));
  const outdir = fs.mkdtempSync(path.join(os.tmpdir(), "cdktf-mesos-compose-"));
  try {
    load("./lib/app/preload");
    return (load("./lib/compose/inspection") as Library).inspectCompose(options, outdir);
  } catch (error) {
    // These commands have no construct whose path could help.
    throw new Error((error as Error).message.replace(/^compose\/Application: /, ""), { cause: error });
  } finally {
    fs.rmSync(outdir, { recursive: true, force: true });
  }
}
