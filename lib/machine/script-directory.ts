import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { AssetType, TerraformAsset } from "cdktf";
import type { Construct } from "constructs";
import { isStray } from "../contracts/stray-files";
import { rootfsFiles } from "./rootfs";

/** Directories read so far. They are part of this package, so every stack gets the same. */
const sources = new Map<string, { path: string; assetHash: string }>();

/** Copies one of our directories of scripts into the synthesized stack. Its path there changes if, and only if, a script changes. */
export function scriptDirectory(scope: Construct, id: string, path: string): TerraformAsset {
  const source = sources.get(path) ?? { path: withoutStrays(path), assetHash: directoryHash(path) };
  sources.set(path, source);
  return new TerraformAsset(scope, id, { ...source, type: AssetType.DIRECTORY });
}

/** Hash of the paths and contents of all files below a directory. Every checkout gives the same hash. */
export function directoryHash(directory: string): string {
  const hash = createHash("sha256");
  for (const { path, content } of rootfsFiles(directory)) hash.update(`${path}\0${content}\0`);
  return hash.digest("hex").slice(0, 32);
}

/** The directory, or a copy of it until the process ends. A `TerraformAsset` can leave nothing out, and all of it goes to machines. */
function withoutStrays(directory: string): string {
  const paths = fs.readdirSync(directory, { recursive: true, encoding: "utf8" });
  if (!paths.some((path) => isStray(basename(path)))) return directory;
  const copy = fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-scripts-"));
  process.once("exit", () => fs.rmSync(copy, { recursive: true, force: true }));
  fs.cpSync(directory, copy, { recursive: true, filter: (path) => !isStray(basename(path)) });
  return copy;
}
