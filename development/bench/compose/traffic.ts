import { randomUUID } from "node:crypto";
import * as http from "node:http";
import { text } from "node:stream/consumers";

/** A request that has ended. Times are in seconds. */
export interface Visit {
  readonly id: string;
  readonly sent: number;
  readonly ended: number;
  /** Undefined if it has failed. */
  readonly reply?: string;
}

/** The effect of a restart on visitors. */
export interface Disruption {
  readonly requests: number;
  readonly failed: number;
  readonly twice: number;
  /** The longest time in seconds from a request to its answer. After a failure, the first answer to a later request counts. */
  readonly wait: number;
}

const REQUEST_MS = 60_000;

/** The time in seconds. */
export function now(): number {
  return performance.now() / 1000;
}

/**
 * Sends a GET, or a POST with a body, on a new connection and without retries.
 *
 * @throws Error unless the status is 200
 */
export async function fetchText(url: string, body?: string): Promise<string> {
  const options = { method: body ? "POST" : "GET", agent: false, signal: AbortSignal.timeout(REQUEST_MS) };
  const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
    http.request(url, options, resolve).on("error", reject).end(body);
  });
  const reply = await text(response);
  if (response.statusCode !== 200) throw new Error(`${url} answers with ${response.statusCode}`);
  return reply;
}

/** Sends requests at a steady rate, whether or not earlier ones have ended. */
export class Traffic {
  /** In the order in which they have ended. */
  public readonly visits: Visit[] = [];
  private readonly requests: Promise<void>[] = [];
  private readonly timer: NodeJS.Timeout;

  constructor(url: string, method: "GET" | "POST", perSecond: number) {
    const visit = async (): Promise<void> => {
      const [id, sent] = [randomUUID(), now()];
      const reply = await fetchText(url, method === "POST" ? id : undefined).catch(() => undefined);
      this.visits.push({ id, sent, ended: now(), reply });
    };
    this.timer = setInterval(() => this.requests.push(visit()), 1000 / perSecond);
  }

  /** Sends no more requests, and waits for the open ones. */
  public async stop(): Promise<void> {
    clearInterval(this.timer);
    await Promise.all(this.requests);
  }
}

/** @param served the ids that the service has written down. A request that is not among them has failed, whatever its answer */
export function disruptionOf(visits: readonly Visit[], served: readonly string[]): Disruption {
  const good = visits.filter(({ id, reply }) => reply !== undefined && served.includes(id));
  const end = Math.max(...visits.map(({ ended }) => ended));
  const respondedAt = (visit: Visit): number =>
    good.includes(visit)
      ? visit.ended
      : Math.min(end, ...good.filter(({ sent }) => sent > visit.sent).map(({ ended }) => ended));
  return {
    requests: visits.length,
    failed: visits.length - good.length,
    twice: visits.filter(({ id }) => served.indexOf(id) !== served.lastIndexOf(id)).length,
    wait: Math.max(...visits.map((visit) => respondedAt(visit) - visit.sent)),
  };
}
