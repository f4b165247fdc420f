import { readFileSync } from "node:fs";

/** Byte-order marks, and the encoding each stands for. Windows PowerShell writes the first one, Notepad all of them. */
const MARKS = [
  [Buffer.from([0xff, 0xfe]), "utf-16le"],
  [Buffer.from([0xfe, 0xff]), "utf-16be"],
] as const;

/**
 * Reads a text file as editors save it: in UTF-8 with or without a byte-order mark, or in UTF-16 with one.
 *
 * @param file its path, or 0 for standard input
 * @returns the text without the mark
 * @throws Error when it is in another encoding
 */
export function readText(file: string | number): string {
  const bytes = readFileSync(file);
  const encoding = MARKS.find(([mark]) => bytes.subarray(0, mark.length).equals(mark))?.[1] ?? "utf-8";
  const text = decode(bytes, encoding);
  if (text === undefined || text.includes("\0")) {
    throw new Error("the text must be UTF-8, got another encoding; save it again as UTF-8");
  }
  return text;
}

function decode(bytes: Buffer, encoding: string): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
