import { execFile } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";

/** Beginning of the name of a file that says what a layer removes: https://github.com/opencontainers/image-spec/blob/v1.1.1/layer.md */
const WHITEOUT = ".wh.";
const OPAQUE = ".wh..wh..opq";

/** Start of a command line that may read and write the files of all users of an image. Empty for root. */
export type AsRoot = readonly string[];

/**
 * Unpacks a layer into an empty folder, with the arguments of Mesos 1.11.
 *
 * @throws Error with the message of Mesos
 * @see https://github.com/apache/mesos/blob/1.11.0/src/common/command_utils.cpp
 */
export async function unpackLayer(archive: string, directory: string, asRoot: AsRoot): Promise<void> {
  const args = ["-x", "-f", archive, "-C", directory];
  await run([...asRoot, "tar", ...args]).catch(({ stderr }: { readonly stderr: string }) => {
    throw new Error(`Subprocess '${["tar", "tar", ...args].join(", ")}' failed: ${stderr}`);
  });
}

/**
 * Makes a container's files from layers: copies one after another, and removes what a later one removes.
 *
 * @param layers folders, from the lowest layer to the highest
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/provisioner/backends/copy.cpp
 */
export async function copyLayers(layers: readonly string[], root: string, asRoot: AsRoot): Promise<void> {
  const remove = (names: readonly string[]) =>
    removeFiles(
      names.map((name) => path.join(root, name)),
      asRoot,
    );
  fs.mkdirSync(root, { recursive: true });
  for (const layer of layers) {
    const [own, below] = await Promise.all([entriesOf(layer, asRoot), entriesOf(root, asRoot)]);
    await remove(inTheWay(own, below));
    await run([...asRoot, "cp", "-aT", layer, root]);
    await remove([...own.keys()].filter((name) => path.basename(name).startsWith(WHITEOUT)));
  }
}

/** Removes files and folders of images. */
export async function removeFiles(files: readonly string[], asRoot: AsRoot): Promise<void> {
  if (files.length > 0) await run([...asRoot, "xargs", "--null", "rm", "-rf", "--"], files.join("\0"));
}

/** Types of files, as `find` prints them, by their paths in a folder. */
type Entries = ReadonlyMap<string, string>;

/** The files that a layer removes, or replaces by something of another kind. */
function inTheWay(layer: Entries, below: Entries): string[] {
  const names = [...layer].flatMap(([name, type]) => {
    const { dir, base } = path.parse(name);
    if (base === OPAQUE) return [dir];
    if (base.startsWith(WHITEOUT)) return [path.join(dir, base.slice(WHITEOUT.length))];
    // a link is replaced, or the copy would follow it out of the container
    const old = below.get(name);
    return old === "l" || (old === "d") !== (type === "d") ? [name] : [];
  });
  return names.filter((name) => below.has(name));
}

async function entriesOf(directory: string, asRoot: AsRoot): Promise<Entries> {
  const lines = (await run([...asRoot, "find", directory, "-printf", "%y%P\\0"])).split("\0").slice(0, -1);
  return new Map(lines.map((line) => [line.slice(1), line.charAt(0)]));
}

async function run([program = "", ...args]: readonly string[], input = ""): Promise<string> {
  const running = promisify(execFile)(program, args, { maxBuffer: Infinity });
  // a program may end without reading it
  running.child.stdin?.on("error", () => undefined).end(input);
  return (await running).stdout;
}
