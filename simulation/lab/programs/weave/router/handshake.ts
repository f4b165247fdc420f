import { createHmac, timingSafeEqual } from "node:crypto";

/** First message from each end of a connection. */
export interface Hello {
  readonly name: string;
  readonly nick: string;
  readonly challenge: string;
}

/** Proof of knowing the password, computed for a challenge. Without a password it proves nothing. */
export function prove(password: string, challenge: string, name: string): string {
  return createHmac("sha256", password).update(`${challenge} ${name}`).digest("hex");
}

/** Whether a proof is correct. */
export function isProof(given: string, password: string, challenge: string, name: string): boolean {
  const expected = Buffer.from(prove(password, challenge, name));
  const bytes = Buffer.from(given);
  return bytes.length === expected.length && timingSafeEqual(bytes, expected);
}
