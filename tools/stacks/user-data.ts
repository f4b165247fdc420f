import { gunzipSync } from "node:zlib";

/** A file that user-data puts on a machine. */
export interface UserDataFile {
  readonly path: string;
  /** Octal. */
  readonly permissions: string;
  readonly content: string;
}

/**
 * Reads the files from a node's user-data, which is cloud-config in JSON, gzipped or not.
 *
 * @returns an empty list for any other user-data
 */
export function userDataFiles(userDataBase64: unknown): readonly UserDataFile[] {
  if (typeof userDataBase64 !== "string") return [];
  const bytes = Buffer.from(userDataBase64, "base64");
  const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
  const text = (isGzip ? gunzipSync(bytes) : bytes).toString();
  if (!text.startsWith("#cloud-config\n{")) return [];
  const config = JSON.parse(text.slice(text.indexOf("\n"))) as { write_files?: UserDataFile[] };
  return config.write_files ?? [];
}
