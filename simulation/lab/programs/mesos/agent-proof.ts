import { createHmac, timingSafeEqual } from "node:crypto";
import type { Credential } from "../../../mesos/http/basic-auth";

/** Proof that an agent knows its secret, without sending it. Real Mesos uses CRAM-MD5 for this. */
export interface AgentProof {
  readonly principal: string;
  readonly challenge: string;
  readonly answer: string;
}

/** Computes an agent's proof from its credential. */
export function proveAgent({ principal, secret }: Credential, challenge: string): AgentProof {
  return { principal, challenge, answer: challengeResponse(secret, challenge) };
}

/** Whether a proof was made with one of the credentials. */
export function isProven(proof: AgentProof | undefined, credentials: readonly Credential[]): boolean {
  const credential = credentials.find(({ principal }) => principal === proof?.principal);
  if (proof === undefined || credential === undefined) return false;
  const expected = Buffer.from(challengeResponse(credential.secret, proof.challenge));
  const given = Buffer.from(proof.answer);
  return given.length === expected.length && timingSafeEqual(given, expected);
}

function challengeResponse(secret: string, challenge: string): string {
  return createHmac("md5", secret).update(challenge).digest("hex");
}
