/**
 * Converts between pieces and tar archives. It reads the formats ustar, pax and GNU, and writes the last.
 *
 * @see https://www.gnu.org/software/tar/manual/html_node/Standard.html
 */
import type { Input } from "../uploads/system/input";
import type { Entry, Pieces, Warn } from "./messages";
import { entryPath, joined, quoted } from "./paths";

const BLOCK = 512;

/** The most bytes of an extended header, which is kept in memory. */
const MAX_EXTENDED = 1 << 20;

/** The offset and the length of each field of a header. */
const FIELDS = {
  path: [0, 100],
  mode: [100, 8],
  uid: [108, 8],
  gid: [116, 8],
  size: [124, 12],
  mtime: [136, 12],
  sum: [148, 8],
  flag: [156, 1],
  linkpath: [157, 100],
  magic: [257, 8],
  prefix: [345, 155],
} as const;
type Field = keyof typeof FIELDS;

/** The types of entries, each at the number of its flag. */
const TYPES = ["file", "hard link", "link", undefined, undefined, "folder", undefined, "file"] as const;

export const DAMAGED = "the input is no tar archive, or is damaged or incomplete";

/** @throws Error unless the archive has its end mark, which tells it from one that was cut off between two files */
export async function* readTar(input: Input, warn: Warn): AsyncGenerator<Entry | Buffer> {
  const read = async (count: number) => {
    const chunks = [];
    for await (const chunk of input.bytes(count)) chunks.push(chunk);
    return Buffer.concat(chunks);
  };
  const extended = new Map<string, string>();
  for (let header = await read(BLOCK); header.some(Boolean); header = await read(BLOCK)) {
    if (numberIn(header, "sum") !== sumOf(header)) throw new Error(DAMAGED);
    const [flag, size] = [textIn(header, "flag"), numberIn(header, "size")];
    if (/[xgLK]/.test(flag)) {
      if (!(size <= MAX_EXTENDED)) throw new Error(DAMAGED);
      const text = (await read(size + paddingOf(size))).toString("latin1", 0, size);
      if (flag === "x") for (const [key, value] of paxRecords(text)) extended.set(key, value);
      else if (flag !== "g") extended.set(flag === "L" ? "path" : "linkpath", text.replace(/\0.*/s, ""));
      continue;
    }
    const entry = entryOf(header, extended, warn);
    extended.clear();
    if (entry === undefined) continue;
    yield entry;
    yield* input.bytes(entry.size);
    await read(paddingOf(entry.size));
  }
  if (extended.size > 0 || (await read(BLOCK)).some(Boolean)) throw new Error(DAMAGED);
  await input.drain();
}

function entryOf(header: Buffer, extended: ReadonlyMap<string, string>, warn: Warn): Entry | undefined {
  const number = (field: Field) => {
    const value = Number(extended.get(field) ?? numberIn(header, field));
    if (Number.isSafeInteger(value) && value >= 0) return value;
    if (field === "mtime") return value > 0 && value < 2 ** 53 ? value : 0;
    throw new Error(DAMAGED);
  };
  const prefix = textIn(header, "magic") === "ustar" ? textIn(header, "prefix") : "";
  const path = entryPath(extended.get("path") ?? joined(prefix, textIn(header, "path")));
  const flag = Number(textIn(header, "flag"));
  if (!(flag < TYPES.length) || [...extended.keys()].some((key) => key.startsWith("GNU.sparse")))
    throw new Error(
      `${quoted(path)} is in a format that cp cannot read; run tar without --sparse and --incremental, or on macOS with --no-read-sparse`,
    );
  const type = TYPES[flag];
  if (type === undefined) return void warn(`skipped ${quoted(path)}, which is a device or a pipe`);
  return {
    path,
    type,
    size: type === "file" ? number("size") : 0,
    time: number("mtime"),
    mode: number("mode") & 0o7777,
    uid: number("uid"),
    gid: number("gid"),
    ...(type.endsWith("link") && { target: extended.get("linkpath") ?? textIn(header, "linkpath") }),
  };
}

/** Each record is "LENGTH KEY=VALUE" and a line end. */
function* paxRecords(text: string): Generator<[string, string]> {
  for (let at = 0; at < text.length;) {
    const length = parseInt(text.slice(at, at + 10), 10);
    const [, key, value = ""] = /^\d+ ([^=]+)=(.*)\n$/s.exec(text.slice(at, at + length)) ?? [];
    if (key === undefined) throw new Error(DAMAGED);
    yield [key, value];
    at += length;
  }
}

/** @param name the path of the source itself in the archive */
export async function* writeTar(pieces: Pieces, name: string): AsyncGenerator<Buffer> {
  let [left, padding] = [0, 0];
  try {
    for await (const piece of pieces) {
      if (Buffer.isBuffer(piece)) {
        left -= piece.length;
        yield piece;
        continue;
      }
      yield Buffer.concat([Buffer.alloc(padding), ...headersOf(piece, name)]);
      [left, padding] = [piece.size, paddingOf(piece.size)];
    }
  } catch (error) {
    // GNU tar accepts an archive that ends between two files, but not one that ends after this header.
    if (left === 0) yield Buffer.concat([Buffer.alloc(padding), longHeader("L", BLOCK)]);
    throw error;
  }
  yield Buffer.alloc(padding + 2 * BLOCK);
}

function headersOf(
  { path: inner, type, target = "", time, mode, uid, gid, size }: Entry,
  name: string,
): Buffer[] {
  const path = (joined(name, inner) || ".") + (type === "folder" ? "/" : "");
  const linkpath = type === "hard link" ? joined(name, target) : target;
  const long = (flag: string, text: string) =>
    text.length <= FIELDS.path[1]
      ? []
      : [
          longHeader(flag, text.length + 1),
          Buffer.from(text, "latin1"),
          Buffer.alloc(1 + paddingOf(text.length + 1)),
        ];
  const [flag, mtime] = [String(TYPES.indexOf(type)), Math.floor(time)];
  return [
    ...long("L", path),
    ...long("K", linkpath),
    headerOf({ path, linkpath, flag, mtime, mode, uid, gid, size }),
  ];
}

function longHeader(flag: string, size: number): Buffer {
  return headerOf({ path: "././@LongLink", flag, size });
}

function headerOf(values: Partial<Record<Field, string | number>>): Buffer {
  const header = Buffer.alloc(BLOCK);
  for (const [name, value] of Object.entries({ ...values, magic: "ustar  " })) {
    const field = fieldOf(header, name as Field);
    const digits = field.length - 1;
    if (typeof value === "string") field.write(value, "latin1");
    else if (value < 8 ** digits) field.write(value.toString(8).padStart(digits, "0"));
    else field.fill(0x80, 0, 1).writeUIntBE(value, field.length - 6, 6);
  }
  fieldOf(header, "sum").write(`${sumOf(header).toString(8).padStart(6, "0")}\0 `);
  return header;
}

function fieldOf(header: Buffer, field: Field): Buffer {
  const [offset, length] = FIELDS[field];
  return header.subarray(offset, offset + length);
}

function textIn(header: Buffer, field: Field): string {
  return fieldOf(header, field).toString("latin1").replace(/\0.*/s, "");
}

/** A number is octal, or binary after the byte 0x80. Anything else gives NaN. */
function numberIn(header: Buffer, field: Field): number {
  const bytes = fieldOf(header, field);
  if (bytes[0] === 0x80) return bytes.subarray(1).reduce((value, byte) => value * 256 + byte, 0);
  return Number(`0o0${textIn(header, field).trim()}`);
}

/** The checksum counts its own field as spaces. */
function sumOf(header: Buffer): number {
  const sum = (bytes: Buffer) => bytes.reduce((total, byte) => total + byte, 0);
  return sum(header) - sum(fieldOf(header, "sum")) + 8 * 0x20;
}

function paddingOf(size: number): number {
  return (BLOCK - (size % BLOCK)) % BLOCK;
}
