/** Ids and encrypted texts that all machines with the router's secret can compute and read. */
import { createCipheriv, createDecipheriv, createHmac, pbkdf2Sync } from "node:crypto";
import { sha256 } from "../../../lib/contracts/hash";

/** As `router_id`: the same on all machines, and it reveals nothing. */
export function idOf(secret: string, text: string): string {
  return sha256(`${secret}${text}\n`).slice(0, 16);
}

/** As `openssl enc -aes-256-cbc` would. The salt comes from the text, so equal texts look the same, which their ids show anyway. */
export function encrypt(secret: string, text: string): Buffer {
  const salt = createHmac("sha256", secret).update(text).digest().subarray(0, 8);
  const cipher = createCipheriv("aes-256-cbc", ...keyAndIv(secret, salt));
  return Buffer.concat([Buffer.from("Salted__"), salt, cipher.update(`${text}\n`), cipher.final()]);
}

/** As `openssl enc -pbkdf2 -iter 1` derives them. */
function keyAndIv(secret: string, salt: Buffer): [Buffer, Buffer] {
  const derived = pbkdf2Sync(secret, salt, 1, 48, "sha256");
  return [derived.subarray(0, 32), derived.subarray(32)];
}

/** The reverse of `encrypt`. Undefined if the file is incomplete, or has another secret. */
export function decrypt(secret: string, file: Buffer): string | undefined {
  try {
    const decipher = createDecipheriv("aes-256-cbc", ...keyAndIv(secret, file.subarray(8, 16)));
    return Buffer.concat([decipher.update(file.subarray(16)), decipher.final()])
      .toString()
      .replace(/\n$/, "");
  } catch {
    return undefined;
  }
}
