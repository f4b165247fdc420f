import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { build, cacheDirectory, keyOf } from "../../../simulation/lab/cache";

/** A packed layer of Debian packages. */
export interface PackageLayer {
  readonly file: string;
  /** Digest of its files before they were packed. */
  readonly content: string;
}

/** Files from which layers are built, from the folder of the lab. */
const SOURCES = [
  "debian.sh",
  "../../__tests__/drills/images/build-layer",
  "../../__tests__/drills/images/passwd",
];

/** Makes a layer of Debian packages with all that they need, or finds it in the lab's cache. */
export async function packageLayer(
  packages: readonly string[],
  print: (line: string) => void,
): Promise<PackageLayer> {
  const key = createHash("sha256")
    .update([keyOf(SOURCES), ...packages].join())
    .digest("hex")
    .slice(0, 12);
  const directory = path.join(cacheDirectory(process.env), `layer-${key}`);
  await build(directory, path.join(__dirname, "build-layer"), packages, print);
  const content = fs.readFileSync(path.join(directory, "content"), "utf8").trim();
  return { file: path.join(directory, "layer.tar.gz"), content: `sha256:${content}` };
}
