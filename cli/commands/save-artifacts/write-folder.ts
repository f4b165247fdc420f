import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { exists } from "../../../lib/contracts/existence";
import {
  CHECKSUMS,
  checksumsText,
  damageOf,
  listedFiles,
  type SavedFile,
  storedName,
} from "../../../lib/contracts/artifact-folder";
import { warn } from "../../../client/terminal/print";

/** Stores a file under its name on machines, and returns its size in bytes. */
export type Store = (name: string, data: AsyncIterable<Buffer>) => Promise<number>;

/** Prefix of the subfolder in which files arrive. */
const STAGING = ".save-artifacts-";

/**
 * Adds files to a folder, in place of those with the same names. The list changes last and in one step, so the folder is intact
 * whenever this stops. Files that it does not list are never touched.
 *
 * @throws Error if `fill` fails, or the folder has a list of other files
 */
export async function writeFolder(folder: string, fill: (store: Store) => Promise<void>): Promise<void> {
  const earlier = earlierFiles(folder);
  using staging = createStaging(folder);
  const fresh: SavedFile[] = [];
  await fill(async (name, data) => {
    fresh.push({ name, sha256: await writeDurably(join(staging.path, name), data) });
    return fs.statSync(join(staging.path, name)).size;
  });
  const others = earlier.filter(({ name }) => fresh.every((file) => file.name !== name));
  const all = [...fresh, ...others.filter((file) => isIntact(folder, file))];
  await writeDurably(join(staging.path, CHECKSUMS), [Buffer.from(checksumsText(all))]);
  for (const file of fresh) fs.renameSync(join(staging.path, file.name), join(folder, storedName(file)));
  fs.renameSync(join(staging.path, CHECKSUMS), join(folder, CHECKSUMS));
  const unused = earlier.map(storedName).filter((name) => !all.map(storedName).includes(name));
  for (const name of unused) fs.rmSync(join(folder, name), { force: true });
}

function earlierFiles(folder: string): SavedFile[] {
  if (fs.statSync(folder, { throwIfNoEntry: false })?.isFile())
    throw new Error(`cannot save to ${folder}, which is a file; name a folder`);
  try {
    return exists(join(folder, CHECKSUMS)) ? listedFiles(folder) : [];
  } catch (cause) {
    throw new Error(
      `cannot save to ${folder}: ${(cause as Error).message}; name another folder, or delete that file`,
      { cause },
    );
  }
}

/** Also removes the one that a killed save has left. */
function createStaging(folder: string): fs.DisposableTempDir {
  fs.mkdirSync(folder, { recursive: true });
  for (const name of fs.readdirSync(folder))
    if (name.startsWith(STAGING)) fs.rmSync(join(folder, name), { recursive: true });
  return fs.mkdtempDisposableSync(join(folder, STAGING));
}

function isIntact(folder: string, file: SavedFile): boolean {
  const damage = damageOf(folder, file);
  if (damage !== undefined) warn(`${damage}, and no machine has that system, so it is dropped`);
  return damage === undefined;
}

/** Writes a file through to the disk, and returns its checksum. */
async function writeDurably(path: string, data: AsyncIterable<Buffer> | Iterable<Buffer>): Promise<string> {
  const hash = createHash("sha256");
  async function* hashed(): AsyncGenerator<Buffer> {
    for await (const chunk of data) yield (hash.update(chunk), chunk);
  }
  await fs.promises.writeFile(path, hashed(), { flush: true });
  return hash.digest("hex");
}
