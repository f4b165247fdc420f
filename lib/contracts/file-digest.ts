import { createHash } from "node:crypto";
import { closeSync, openSync, readSync } from "node:fs";
import { type Nature, natureOf } from "./databases";

/** The result of reading a file. */
export interface FileDigest {
  /** `SIZE:SHA256`. */
  readonly sum: string;
  readonly nature: Nature;
}

let buffer: Buffer | undefined;

/** Reads a file in constant memory. */
export function digestOf(file: string): FileDigest {
  buffer ??= Buffer.allocUnsafe(1 << 20);
  const [hash, descriptor] = [createHash("sha256"), openSync(file, "r")];
  let [size, nature]: [number, Nature] = [0, "text"];
  try {
    for (let length; (length = readSync(descriptor, buffer, 0, buffer.length, size)) > 0; size += length) {
      if (size === 0) nature = natureOf(buffer.subarray(0, length));
      hash.update(buffer.subarray(0, length));
    }
  } finally {
    closeSync(descriptor);
  }
  return { sum: `${size}:${hash.digest("hex")}`, nature };
}
