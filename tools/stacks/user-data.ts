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
  const text = userDataContent(userDataBase64).toString();
  if (!text.startsWith("#cloud-config\n{")) return [];
  const config = JSON.parse(text.slice(text.indexOf("\n"))) as { write_files?: UserDataFile[] };
  return config.write_files ?? [];
}

/** The content of user-data, unpacked if it is gzipped. The packed bytes depend on the Node that has made them. */
export function userDataContent(userDataBase64: string): Buffer {
  const bytes = Buffer.from(userDataBase64, "base64");
  return bytes[0] === 0x1f && bytes[1] === 0x8b ? gunzipSync(bytes) : bytes;
}
