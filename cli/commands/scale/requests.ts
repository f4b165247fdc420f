import { MOST_REPLICAS } from "../../../lib/contracts/requests/by-hand";
import { type Named, serviceName } from "../../../client/cluster/service-names";

export type Request = readonly [service: string, replicas: number];

/** @throws Error unless the word is like `web=3` */
export function parseRequest(word: string): Request {
  const [, name, number] = /^([^=]+)=(\d+)$/.exec(word) ?? [];
  if (name === undefined || Number(number) > MOST_REPLICAS)
    throw new Error(
      `each argument must be like web=3, with 0 to ${MOST_REPLICAS} replicas, got ${JSON.stringify(word)}`,
    );
  return [name, Number(number)];
}

/** @throws Error if a service is unknown, or is named twice */
export function withFullNames(requests: readonly Request[], known: readonly Named[]): Map<string, number> {
  const numbers = new Map<string, number>();
  for (const [typed, replicas] of requests) {
    const name = serviceName(typed, known);
    if (numbers.has(name)) throw new Error(`each service must be named once, got ${name} twice`);
    numbers.set(name, replicas);
  }
  return numbers;
}
