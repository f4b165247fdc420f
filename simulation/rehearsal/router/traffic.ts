/** Simulates the lines of `machines/agent/routes/haproxy-traffic.ts`. */
import { closeSync, writeSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { attempt } from "../../../lib/contracts/attempt";
import { contains } from "../../../lib/contracts/networks";
import { marksOf } from "../../../lib/contracts/traffic-rules";
import { openPipe } from "../../../lib/contracts/named-pipe";
import { decodedPath, type Route } from "./routes";

/** What the file `copies` says about a client of a service, at the route or the published port with the key `entrance`. */
export function verdictOn(
  client: string,
  service: string,
  entrance: string,
  copies: string,
): "block" | "maintenance" | undefined {
  // The smallest networks come first.
  const [, , verdict = ""] =
    [...copies.matchAll(/^(\S+) gets (\S+)$/gm)].find(([, network = ""]) => contains(network, client)) ?? [];
  const { blocks, maintenance } = marksOf(service, entrance);
  if (blocks.some((mark) => verdict.includes(mark))) return "block";
  return maintenance.some((mark) => verdict.includes(mark)) ? "maintenance" : undefined;
}

/** Counts the requests of each client. HAProxy estimates the same sliding window. */
export class Limits {
  /** The times of the requests that have passed, in milliseconds, by the limit and the client. */
  private readonly passed = new Map<object, Map<string, number[]>>();

  /** Counts a request, or returns the seconds for `Retry-After`. */
  public refusal(
    { rateLimits = [] }: Route,
    client: string,
    url: string,
    now = Date.now(),
  ): number | undefined {
    const asked = decodedPath(url).toLowerCase();
    const counted = rateLimits
      .filter(
        ({ path = "" }) => asked.startsWith(path.toLowerCase()) && !/^[\w-]/.test(asked.slice(path.length)),
      )
      .map((limit) => {
        const clients = this.passed.get(limit) ?? new Map<string, number[]>();
        const times = clients.get(client)?.filter((time) => time > now - limit.periodSec * 1000) ?? [];
        this.passed.set(limit, clients.set(client, times));
        return { ...limit, times };
      });
    const reached = counted.find(({ times, requests }) => times.length >= requests);
    if (reached === undefined) for (const { times } of counted) times.push(now);
    return reached?.periodSec;
  }
}

/** A request on its way through the router. */
export interface Passage {
  readonly id: string;
  /** The name of its backend, and the address of the replica that has got it. */
  backend: string;
  server: string;
}

/** Sends HAProxy's line for each request to the real program of the agent, which writes the log. */
export class LogSender {
  private pipe?: number;

  constructor(path: string) {
    this.pipe = openPipe(path);
  }

  /** Sends the line when the answer has ended. */
  public watch(request: IncomingMessage, response: ServerResponse, passage: Passage): void {
    const { socket, method, url = "/", headers } = request;
    const [began, before, client] = [Date.now(), socket.bytesWritten, socket.remoteAddress];
    const host = headers.host?.toLowerCase().replace(/\.?(:.*)?$/, "") || "-";
    response.once("close", () => {
      const status = response.headersSent ? response.statusCode : -1;
      const figures = `status=${status} bytes=${socket.bytesWritten - before} ms=${Date.now() - began}`;
      const { backend, server, id } = passage;
      const asked = `method=${method} path=${url.split("?")[0]} host=${host}`;
      const line = `${Date.now()} ${backend} ${server} client=${client} ${figures} id=${id} ${asked}`;
      const { pipe } = this;
      // A full pipe drops the line.
      if (pipe !== undefined) attempt(() => writeSync(pipe, `${line.slice(0, 2047)}\n`, null, "latin1"));
    });
  }

  public close(): void {
    if (this.pipe !== undefined) closeSync(this.pipe);
    this.pipe = undefined;
  }
}
