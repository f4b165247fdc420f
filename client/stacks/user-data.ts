import { gunzipSync } from "node:zlib";
import type { CloudConfig } from "../../lib/machine/cloud-config";
import type { Block, Template } from "./template";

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
  return cloudConfigIn(userDataBase64)?.write_files ?? [];
}

/** The files and the command of a node's user-data; undefined for any other user-data. */
export function userDataConfig(userDataBase64: unknown): CloudConfig | undefined {
  const { write_files: files = [], runcmd: [command] = [] } = cloudConfigIn(userDataBase64) ?? {};
  return command && { command, files: files.map(({ permissions: mode, ...file }) => ({ ...file, mode })) };
}

/** The user-data of a machine in a stack. It is `sensitive("…")`, or the same with a local value that several machines share. */
export function declaredUserData({ locals = {} }: Template, args: Block): unknown {
  const [, text, local = ""] =
    /^\$\{sensitive\((?:"([^"]*)"|local\.([\w-]+))\)\}$/.exec(String(args.user_data_base64)) ?? [];
  return text ?? locals[local];
}

function cloudConfigIn(
  userDataBase64: unknown,
): { write_files?: UserDataFile[]; runcmd?: string[][] } | undefined {
  if (typeof userDataBase64 !== "string") return undefined;
  const text = userDataContent(userDataBase64).toString();
  return text.startsWith("#cloud-config\n{")
    ? (JSON.parse(text.slice(text.indexOf("\n"))) as object)
    : undefined;
}

/** The content of user-data, unpacked if it is gzipped. The packed bytes depend on the Node that has made them. */
export function userDataContent(userDataBase64: string): Buffer {
  const bytes = Buffer.from(userDataBase64, "base64");
  return bytes[0] === 0x1f && bytes[1] === 0x8b ? gunzipSync(bytes) : bytes;
}
