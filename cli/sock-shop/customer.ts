import { randomUUID } from "node:crypto";
import * as http from "node:http";
import * as https from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { MAX_PRICE, pickItem, type VisitRequest, VISIT } from "./visit";

/** Outcome of a request. */
export interface Outcome {
  /** HTTP status; absent if there was no response. */
  readonly status?: number;
  /** Why there was no response, or what was wrong with a response whose status is good. */
  readonly trouble?: string;
}

/** Receives the outcome of each request, and its duration in milliseconds. */
export type OnOutcome = (request: VisitRequest, outcome: Outcome, latency: number) => void;

interface ShopResponse {
  readonly status: number;
  readonly cookies: readonly string[];
  readonly body: string;
}

/** How long the shop may send nothing while a request waits, in milliseconds. */
const TIMEOUT_MS = 30_000;

/** A simulated customer, who repeats the visit over one connection and keeps cookies like a browser. */
export class Customer {
  private name = "";
  private item = "";
  private visits = 0;
  private readonly cookies = new Map<string, string>();
  private readonly protocol: typeof http | typeof https;
  private readonly agent: http.Agent;

  /**
   * @param url of the shop
   * @param rate most requests per second
   */
  constructor(
    private readonly url: string,
    private readonly rate: number,
    private readonly onOutcome: OnOutcome,
  ) {
    this.protocol = url.startsWith("https:") ? https : http;
    this.agent = new this.protocol.Agent({ keepAlive: true, maxSockets: 1 });
  }

  /** Makes one visit after another until told to stop. The request that is under way then does not count. */
  public async shop(stop: AbortSignal): Promise<void> {
    while (!stop.aborted) {
      this.name = `load-test-${randomUUID()}`;
      this.item = "";
      this.visits++;
      this.cookies.clear();
      for (const request of VISIT) {
        const next = performance.now() + 1000 / this.rate;
        await this.perform(request, stop);
        await sleep(Math.max(0, next - performance.now()), undefined, { signal: stop }).catch(
          () => undefined,
        );
        // nothing to buy: an empty id would crash the front end
        if (stop.aborted || (request.picks && this.item === "")) break;
      }
    }
    this.agent.destroy();
  }

  private async perform(request: VisitRequest, stop: AbortSignal): Promise<void> {
    const began = performance.now();
    const outcome = await this.send(request, stop).then(
      (response) => this.evaluate(request, response),
      ({ code, message }: NodeJS.ErrnoException) => ({
        trouble: code === "ECONNRESET" ? "connection closed" : (code ?? message),
      }),
    );
    if (!stop.aborted) this.onOutcome(request, outcome, performance.now() - began);
  }

  private evaluate(request: VisitRequest, { status, cookies, body }: ShopResponse): Outcome {
    for (const cookie of cookies) {
      const [pair = ""] = cookie.split(";");
      this.cookies.set(pair.split("=")[0] ?? "", pair);
    }
    if (!request.picks) return { status };
    this.item = pickItem(body, this.visits);
    return { status, trouble: this.item === "" ? `without socks for $${MAX_PRICE} or less` : undefined };
  }

  private send(
    { method, path, query, headers, body }: VisitRequest,
    signal: AbortSignal,
  ): Promise<ShopResponse> {
    const { name, item } = this;
    const json = body === undefined ? "" : JSON.stringify(body({ name, item }));
    const options = {
      method,
      signal,
      agent: this.agent,
      timeout: TIMEOUT_MS,
      headers: {
        "Content-Length": Buffer.byteLength(json),
        ...(json === "" ? {} : { "Content-Type": "application/json" }),
        ...(this.cookies.size === 0 ? {} : { Cookie: [...this.cookies.values()].join("; ") }),
        ...headers?.({ name, item }),
      },
    };
    return new Promise((resolve, reject) => {
      const url = `${this.url}${path}${query?.({ name, item }) ?? ""}`;
      const sent = this.protocol.request(url, options, (response) => {
        const [status, cookies] = [response.statusCode ?? 0, response.headers["set-cookie"] ?? []];
        text(response).then((page) => resolve({ status, cookies, body: page }), reject);
      });
      sent.on("timeout", () => sent.destroy(new Error("timed out"))).on("error", reject);
      sent.end(json);
    });
  }
}
