import { readFileSync } from "node:fs";
import { exists } from "./existence";
import { attempt, parsed } from "./attempt";

/** The text of a file that Windows may have saved with a byte-order mark, or in UTF-16. If `fatal`, other encodings throw. */
export function decodeText(bytes: Buffer, fatal = false): string {
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[bytes.toString("hex", 0, 2)];
  return new TextDecoder(encoding, { fatal }).decode(bytes);
}

/**
 * Reads a text file as editors save it: in UTF-8 with or without a byte-order mark, or in UTF-16 with one.
 *
 * @param file its path, or 0 for standard input
 * @throws Error when it is in another encoding
 */
export function readText(file: string | number): string {
  const bytes = readFileSync(file);
  const text = attempt(() => decodeText(bytes, true));
  if (text !== undefined && !text.includes("\0")) return text;
  throw new Error("the text must be UTF-8, got another encoding; save it again as UTF-8");
}

/**
 * The text of a file in UTF-8; empty if it is missing.
 *
 * @throws Error if it cannot be read
 */
export function textOrEmpty(file: string): string {
  return exists(file) ? readFileSync(file, "utf8") : "";
}

/**
 * The value in a file; undefined if that is missing or empty.
 *
 * @throws Error if it cannot be read, or is no JSON. The parser's message would quote the text, which may have secrets
 */
export function readJson<T>(file: string): T | undefined {
  const text = textOrEmpty(file);
  const value = parsed<T>(text);
  if (value !== undefined || text.trim() === "") return value;
  throw new Error(`${JSON.stringify(file)} must be JSON, but is damaged; restore it, or delete it`);
}
