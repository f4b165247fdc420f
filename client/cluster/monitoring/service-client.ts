import * as path from "node:path";
import type { DeployedCluster } from "../deployed-cluster";
import { serviceHost } from "../nodes";
import { runScript } from "../ssh/run";

const REQUEST_SCRIPT = path.join(__dirname, "../bin/ask-replicas");

/** An HTTP request to a service. */
export interface ServiceRequest {
  readonly path: string;
  /** @default "POST" with a body, else "GET" */
  readonly method?: string;
  readonly body?: unknown;
  /** Whether it goes to all replicas, and not only to the first that answers. */
  readonly toAll?: boolean;
}

/** Sends a request, and returns the body of each replica's response; none if no replica responds. */
export type ServiceClient = (request: ServiceRequest) => string[];

/**
 * A client that reaches a service through an agent, so it needs no master. Its calls throw an Error if a replica refuses the request.
 *
 * @param agent host of an agent that answers
 */
export function serviceThrough(
  cluster: DeployedCluster,
  agent: string,
  service: string,
  port: number,
): ServiceClient {
  return (request) => {
    const args = requestArgs(serviceHost(service), port, request);
    return responsesIn(runScript(cluster, agent, { file: REQUEST_SCRIPT, args }), service);
  };
}

/** Arguments of the script `ask-replicas`. */
export function requestArgs(host: string, port: number, request: ServiceRequest): string[] {
  const { path: target, body, method = body === undefined ? "GET" : "POST", toAll } = request;
  const json = body === undefined ? [] : [JSON.stringify(body)];
  return [toAll ? "all" : "one", host, `${port}`, method, target, ...json];
}

/**
 * Extracts the response bodies from the output of `ask-replicas`.
 *
 * @throws Error with the response of a replica that has refused the request
 */
export function responsesIn(output: string, service: string): string[] {
  return [...output.matchAll(/^(\d{3}) (\S*)$/gm)].map(([, status = "", base64 = ""]) => {
    const text = Buffer.from(base64, "base64").toString();
    if (!status.startsWith("2")) throw new Error(`${service} answered ${status}: ${text.trim()}`);
    return text;
  });
}
