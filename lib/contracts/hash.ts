import { createHash } from "node:crypto";

/** sha256 of a text, in hex. */
export function sha256(text: string | Buffer): string {
  return createHash("sha256").update(text).digest("hex");
}
