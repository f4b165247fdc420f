import type { Commit, Signature } from "../../lib/contracts/release-format";

/** A commit whose id has only this digit. */
export function commitOf(digit: number, more: Partial<Commit> = {}): Commit {
  return { id: `${digit}`.repeat(40), isDirty: false, subject: `Change ${digit}`, time: digit, ...more };
}

/** The signature of a deploy of that commit. */
export function deployOf(digit: number, more: Partial<Signature> = {}): Signature {
  return { id: `deploy-${digit}`, person: "a@example.com", stack: "shop", commit: commitOf(digit), ...more };
}
