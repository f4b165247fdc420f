import * as fs from "node:fs";
import * as os from "node:os";
import { exists } from "../../lib/contracts/existence";
import { attempt } from "../../lib/contracts/attempt";
import { readPrivateKey } from "./private-key";

/** No key is larger. */
const MOST_BYTES = 65_536;

/** The last form is OpenSSH's, with any cipher but "none". */
const LOCKED =
  /BEGINENCRYPTED|Proc-Type:4,ENCRYPTED|BEGINOPENSSHPRIVATEKEY-----(?!b3BlbnNzaC1rZXktdjEAAAAABG5vbm)/;

/** A public key as `ssh-add -L` prints it. The group is its base64. */
export const PUBLIC_KEY = /(?:ssh|ecdsa|sk)-[a-z0-9@.-]+ (AAAA[0-9A-Za-z+/=]+)/;

/** The content of a key file. */
export interface Key {
  /** A locked key has a passphrase. */
  readonly kind: "readable" | "locked" | "public";
  /** The file that was read. */
  readonly path: string;
  /** The text of a readable key. */
  readonly text?: string;
  /** Bytes that contain the public half, if that is known. */
  readonly known?: Buffer;
}

/** Replaces the `~` at the beginning of a path. */
export function expandHome(file: string): string {
  return file.replace(/^~(?=\/)/, () => os.homedir());
}

/**
 * Reads a key file, or else `FILE.pub`, as ssh does.
 *
 * @returns undefined if there is no key
 */
export function readKey(file: string): Key | undefined {
  const named = expandHome(file);
  const path = exists(named) ? named : `${named}.pub`;
  const content = textOf(path);
  const packed = content.replace(/\s/g, "");
  // OpenSSH's form does not encrypt the public half
  const half = () =>
    bytesIn(packed, /OPENSSHPRIVATEKEY-----([^-]+)/) ?? bytesIn(textOf(`${path}.pub`), PUBLIC_KEY);
  if (LOCKED.test(packed)) return { kind: "locked", path, known: half() };
  if (packed.includes("PRIVATEKEY-----"))
    return {
      kind: "readable",
      path,
      text: attempt(() => readPrivateKey(Buffer.from(content))),
      known: half(),
    };
  const known = bytesIn(content, PUBLIC_KEY);
  return known && { kind: "public", path, known };
}

/** Whether a key can be used only through an ssh-agent. */
export function needsAgent(key: Key): boolean {
  return key.kind !== "readable";
}

function bytesIn(text: string, pattern: RegExp): Buffer | undefined {
  const base64 = pattern.exec(text)?.[1];
  return base64 === undefined ? undefined : Buffer.from(base64, "base64");
}

/** The text of a small, regular file in ASCII or UTF-16; empty for anything else. */
export function textOf(path: string): string {
  const found = attempt(() => fs.statSync(path));
  if (!found?.isFile() || found.size > MOST_BYTES) return "";
  return attempt(() => fs.readFileSync(path, "utf8").replaceAll("\0", "")) ?? "";
}
