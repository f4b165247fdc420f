import * as fs from "node:fs";
import * as path from "node:path";
import { ParsedKey, utils } from "ssh2";

/** An SSH key pair in OpenSSH format. */
export interface KeyPair {
  /** The private half. */
  readonly private: string;
  /** The public half, as one line of `authorized_keys`. */
  readonly public: string;
}

/**
 * Generates an ed25519 key pair.
 *
 * @param comment text after the public key
 */
export function makeKeyPair(comment: string): KeyPair {
  return utils.generateKeyPairSync("ed25519", { comment });
}

/** Returns the key pair in a folder: the private key's file and the public key's text. Creates it if it is missing. */
export function storedKeyPair(
  directory: string,
  comment: string,
): { privateKeyFile: string; publicKey: string } {
  const privateKeyFile = path.join(directory, "id_ed25519");
  return { privateKeyFile, publicKey: keyPairAt(privateKeyFile, comment).public };
}

/** The key pair in a file and its `.pub`, which are created if they are missing. */
export function keyPairAt(file: string, comment: string): KeyPair {
  if (!fs.existsSync(file)) {
    const pair = makeKeyPair(comment);
    fs.writeFileSync(`${file}.pub`, `${pair.public}\n`);
    fs.writeFileSync(file, pair.private, { mode: 0o600 });
  }
  return { private: fs.readFileSync(file, "utf8"), public: fs.readFileSync(`${file}.pub`, "utf8").trim() };
}

/** Whether the public key verifies a signature of the private key. */
export function works(pair: KeyPair): boolean {
  const [privateKey, publicKey] = [utils.parseKey(pair.private), utils.parseKey(pair.public)];
  if (privateKey instanceof Error || publicKey instanceof Error) return false;
  const signature = privateKey.sign("x");
  return Buffer.isBuffer(signature) && (publicKey as ParsedKey).verify("x", signature) === true;
}
