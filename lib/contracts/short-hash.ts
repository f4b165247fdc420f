import { scryptSync } from "node:crypto";

/**
 * Six hexadecimal digits that change with the content, in all but one of 16 million cases. They may become a part of the state, because
 * they are too few to single out a good password, and slow to compute.
 */
export function shortHash(content: string | Buffer, salt: string): string {
  return scryptSync(content, salt, 3, { N: 2 ** 12 }).toString("hex");
}
