import * as fs from "node:fs";
import * as path from "node:path";
import { cacheDirectory } from "../../../../simulation/lab/cache";
import { debianFiles } from "../../../../simulation/lab/programs/package/debian-files";
import { type Scene, until } from "../scene";
import { compose } from "../sides/side";
import { curl } from "../sides/visitors";
import { running, started, WEB } from "./probe";

/** The first start, after a setup step. The other scenes look at its results, so that a difference does not keep them from playing. */
export const DEPLOY: Scene = [
  async ({ folder }) => {
    const files = await debianFiles("busybox-static", path.join(cacheDirectory(process.env), "files"));
    fs.cpSync(path.join(files, "bin/busybox"), path.join(folder, "built/busybox"));
  },
  compose("up --no-start"),
  async (side) => side.notes.set("before the start", JSON.stringify(await running(side))),
  compose("run --rm --no-deps store sh -c 'echo prepared >/data/schema'"),
  compose("up -d"),
  started("plain", "store", "tuned", "peers", "web"),
  (side) => until("the route", () => curl(side, WEB)),
];
