/**
 * When a certificate is ordered. Let's Encrypt allows 5 failures an hour for a name and 5 certificates a week, and pauses a name that fails
 * more than once a day for weeks: https://letsencrypt.org/docs/rate-limits/. All times are in seconds since 1970.
 */
import type { Certificate } from "../../runtime/router/certificates";

/** Minutes between the first tries, and between all later ones. */
const FIRST_WAITS_MIN = [1, 5, 15, 30, 60, 60, 120, 240, 480, 720];
const LATER_WAIT_MIN = 1440;
/** Minutes after a certificate that could not be used, as it counts towards those of the week. */
const LOST_WAIT_MIN = 2880;
/** How long routers may take to serve a new name. */
const ROUTERS_SEC = 30;

/** The orders for a name that has no fresh certificate. Its file has one line: `COUNT here|away NEXT REASON`. */
export interface Tries {
  readonly count: number;
  /** Whether the name pointed to our routers at the last one. */
  readonly isHere: boolean;
  /** The time of the next one. */
  readonly next: number;
  /** The cause of the last failed order. It is empty before the first order, and while one runs. */
  readonly reason: string;
}

export function parseTries(text = ""): Tries | undefined {
  const [, count, place, next, reason] = /^(\d+) (here|away) (\d+) (.*)/.exec(text) ?? [];
  if (reason === undefined) return undefined;
  return { count: Number(count), isHere: place === "here", next: Number(next), reason };
}

export function formatTries({ count, isHere, next, reason }: Tries): string {
  return `${count} ${isHere ? "here" : "away"} ${Math.floor(next)} ${reason}\n`;
}

/** A certificate is renewed when a third of its life is left. */
export function renewalTime(begin: number, end: number): number {
  return end - Math.floor((end - begin) / 3);
}

export function isFresh({ renewAt }: Certificate, now: number): boolean {
  return renewAt > now;
}

export function noTries(now: number): Tries {
  return { count: 0, isHere: false, next: now + ROUTERS_SEC, reason: "" };
}

/** A wait ends early if the name has been corrected since the last try. */
export function mayTry(last: Tries, isHere: boolean, now: number): boolean {
  return now >= last.next || (isHere && !last.isHere);
}

/** Minutes between the try of this number, from 1, and the next. */
export function waitMin(count: number): number {
  return FIRST_WAITS_MIN[count - 1] ?? LATER_WAIT_MIN;
}

export function beginTry(last: Tries, isHere: boolean, now: number): Tries {
  const count = last.count + 1;
  return { count, isHere, next: now + 60 * waitMin(count), reason: "" };
}

export function afterRefusal({ count, isHere }: Tries, refusal: string, now: number): Tries {
  const reason = isHere ? refusal : `the name does not seem to point to this cluster: ${refusal}`;
  return { count, isHere, next: now + 60 * waitMin(count), reason };
}

export function afterLoss({ count }: Tries, now: number): Tries {
  const reason =
    "a certificate came, but could not be used; check the disk and the clock of the leading master";
  return { count, isHere: true, next: now + 60 * LOST_WAIT_MIN, reason };
}
