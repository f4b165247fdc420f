import { execFile } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";

/** Beginning of the name of a file that says what a layer removes: https://github.com/opencontainers/image-spec/blob/v1.1.1/layer.md */
const WHITEOUT = ".wh.";
const OPAQUE = ".wh..wh..opq";

/**
 * Unpacks a layer into an empty folder, with the arguments of Mesos 1.11.
 *
 * @throws Error with the message of Mesos
 * @see https://github.com/apache/mesos/blob/1.11.0/src/common/command_utils.cpp
 */
export async function unpackLayer(archive: string, directory: string): Promise<void> {
  const args = ["-x", "-f", archive, "-C", directory];
  await promisify(execFile)("tar", args).catch(({ stderr }: { readonly stderr: string }) => {
    throw new Error(`Subprocess '${["tar", "tar", ...args].join(", ")}' failed: ${stderr}`);
  });
}

/**
 * Makes a container's files from layers: copies one after another, and removes what a later one removes.
 *
 * @param layers folders, from the lowest layer to the highest
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/provisioner/backends/copy.cpp
 */
export async function copyLayers(layers: readonly string[], root: string): Promise<void> {
  fs.mkdirSync(root, { recursive: true });
  for (const layer of layers) {
    const whiteouts = makeRoom(layer, root);
    await promisify(execFile)("cp", ["-aT", layer, root]);
    for (const whiteout of whiteouts) fs.rmSync(path.join(root, whiteout));
  }
}

/** Removes what a layer removes or replaces by something of another kind. Returns the names of its whiteouts. */
function makeRoom(layer: string, root: string): readonly string[] {
  const whiteouts: string[] = [];
  const remove = (name: string) => fs.rmSync(path.join(root, name), { recursive: true, force: true });
  for (const [name, entry] of entriesOf(layer)) {
    const folder = path.dirname(name);
    if (entry.name.startsWith(WHITEOUT)) {
      whiteouts.push(name);
      remove(entry.name === OPAQUE ? folder : path.join(folder, entry.name.slice(WHITEOUT.length)));
      continue;
    }
    const below = fs.lstatSync(path.join(root, name), { throwIfNoEntry: false });
    // a link is replaced, or the copy would follow it out of the container
    if (below && (below.isSymbolicLink() || below.isDirectory() !== entry.isDirectory())) remove(name);
  }
  return whiteouts;
}

/** Everything in a folder, each folder before what is in it. */
function* entriesOf(directory: string, below = ""): Generator<readonly [name: string, entry: fs.Dirent]> {
  for (const entry of fs.readdirSync(path.join(directory, below), { withFileTypes: true })) {
    const name = path.join(below, entry.name);
    yield [name, entry];
    if (entry.isDirectory()) yield* entriesOf(directory, name);
  }
}
