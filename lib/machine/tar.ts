import { type Gzip, type MachineFile, quickGzip } from "./cloud-config";

const BLOCK_BYTES = 512;
const NAME_BYTES = 100;

/** A file if it has content, a symbolic link if it has a target, or else a folder. */
export interface TarEntry {
  readonly path: string;
  readonly mode: number;
  readonly content?: Buffer;
  readonly link?: string;
}

/** A gzipped tar archive of files, owned by root. */
export function tarGzip(files: readonly MachineFile[], gzip: Gzip = quickGzip): Buffer {
  const entries = files.map(({ path, mode, content }) => ({
    path: path.replace(/^\//, ""),
    mode: parseInt(mode, 8),
    content: Buffer.from(content),
  }));
  return gzip(tar(entries));
}

/**
 * A tar archive whose entries are owned by root, and have no time.
 *
 * @see https://www.gnu.org/software/tar/manual/html_node/Standard.html
 */
export function tar(entries: readonly TarEntry[]): Buffer {
  return Buffer.concat([...entries.flatMap(blocksOf), Buffer.alloc(2 * BLOCK_BYTES)]);
}

function blocksOf(entry: TarEntry): Buffer[] {
  const { path, content, link } = entry;
  const type = content === undefined ? (link === undefined ? "5" : "2") : "0";
  return [...longName("L", path), ...longName("K", link), ...member(type, entry)];
}

/** GNU tar reads a path or a target that does not fit into the header from a member before it. */
function longName(type: "L" | "K", name = ""): Buffer[] {
  if (Buffer.byteLength(name) <= NAME_BYTES) return [];
  return member(type, { path: "././@LongLink", mode: 0, content: Buffer.from(`${name}\0`) });
}

function member(type: string, { path, mode, content = Buffer.alloc(0), link = "" }: TarEntry): Buffer[] {
  const octal = (value: number, length: number) => `${value.toString(8).padStart(length - 1, "0")}\0`;
  const header = Buffer.alloc(BLOCK_BYTES);
  header.write(path, 0, NAME_BYTES);
  // mode, user, group, size, time, a checksum of spaces, type
  header.write(octal(mode, 8) + octal(0, 8) + octal(0, 8) + octal(content.length, 12) + octal(0, 12), 100);
  header.write(`${" ".repeat(8)}${type}`, 148);
  header.write(link, 157, NAME_BYTES);
  header.write("ustar\x0000", 257);
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(`${octal(sum, 7)} `, 148);
  return [header, content, Buffer.alloc((BLOCK_BYTES - (content.length % BLOCK_BYTES)) % BLOCK_BYTES)];
}
