import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import type { ClusterEvent } from "../cluster-event";
import { MESSAGES } from "../messages";
import type { JsonObject } from "./json";

/** Header that names the connection to which a call of a framework belongs. */
export const STREAM_HEADER = "mesos-stream-id";

/** The parts of a request that masters and agents use. */
export interface ApiRequest {
  readonly method: string;
  /** Path and query. */
  readonly url: string;
  readonly contentType?: string;
  /** Its header `Mesos-Stream-Id`. */
  readonly stream?: string;
  readonly body: string;
}

/** Reads a request to its end. */
export async function readRequest(request: IncomingMessage): Promise<ApiRequest> {
  const { method = "GET", url = "/", headers } = request;
  const [contentType, stream] = [headers["content-type"], headers[STREAM_HEADER]?.toString()];
  return { method, url, contentType, stream, body: await text(request) };
}

/** A framework's request to subscribe. */
export type Subscription = Omit<Extract<ClusterEvent, { kind: "subscribe" }>, "kind" | "process">;

/** Answer to a request. */
export interface ApiResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Buffer;
  /** Event that the request causes in the cluster. */
  readonly event?: ClusterEvent;
  /** Event that the request asked for in vain. Mesos checks the permission for it before it answers with an error. */
  readonly refused?: ClusterEvent;
  /** A framework that subscribes. The answer is then the stream of the leader's messages to it. */
  readonly subscription?: Subscription;
}

/** Answer for a path that does not exist. */
export const NOT_FOUND: ApiResponse = { status: 404 };

/** An answer with JSON. */
export function jsonResponse(json: JsonObject | readonly JsonObject[]): ApiResponse {
  return { status: 200, headers: { "Content-Type": "application/json" }, body: JSON.stringify(json) };
}

/** An answer in plain text. */
export function textResponse(
  status: number,
  text: string,
  headers: ApiResponse["headers"] = {},
): ApiResponse {
  return { status, headers: { "Content-Type": "text/plain; charset=utf-8", ...headers }, body: text };
}

/** Sends an answer with the headers that libprocess sends. */
export function sendResponse(response: ServerResponse, { status, headers, body = "" }: ApiResponse): void {
  response.removeHeader("Connection");
  response.writeHead(status, { ...headers, "Content-Length": Buffer.byteLength(body) });
  response.end(body);
}

/** Answer to a method other than POST where only POST is allowed. */
export function postOnly(method: string): ApiResponse {
  return textResponse(405, MESSAGES.methodNotAllowed("POST", method), { Allow: "POST" });
}
