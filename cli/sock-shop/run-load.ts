import { plural } from "../../lib/contracts/plural";
import { textTable } from "../../client/terminal/text";
import { Customer, type OnOutcome, type Outcome } from "./customer";
import { failedOf, type LoadResult } from "./report";
import { VISIT } from "./visit";

/** The load to generate. */
export interface Load {
  readonly url: string;
  /** Number of simultaneous customers. */
  readonly clients: number;
  /** Requests per second of all customers together. */
  readonly rate: number;
  /** Length of the test in seconds. */
  readonly duration: number;
}

/**
 * Runs a load test against a shop.
 *
 * @param print takes a line of progress every second
 * @param stop ends it early; the result covers the time until then
 */
export async function runLoad(
  { url, clients, rate, duration }: Load,
  print: (line: string) => void,
  stop: AbortSignal,
): Promise<LoadResult> {
  const latencies: number[] = [];
  const failures = new Map<string, number>();
  let [requests, orders] = [0, 0];
  const onOutcome: OnOutcome = (request, outcome, latency) => {
    requests++;
    if (outcome.status !== undefined) latencies.push(latency);
    const trouble = troubleOf(outcome);
    if (trouble === "" && request === VISIT.at(-1)) orders++;
    if (trouble === "") return;
    const failure = `${request.method} ${request.path} ${trouble}`;
    failures.set(failure, (failures.get(failure) ?? 0) + 1);
  };
  const started = Date.now();
  const secondsSince = () => (Date.now() - started) / 1000;
  const progress = setInterval(() => {
    print(
      `${secondsSince().toFixed(0)} s: ${plural(latencies.length, "answer")}, ${failedOf({ failures })} failed`,
    );
  }, 1000);
  const end = new AbortController();
  const finish = () => end.abort();
  const timer = setTimeout(finish, duration * 1000);
  stop.addEventListener("abort", finish);
  const customers = Array.from({ length: clients }, () => new Customer(url, rate / clients, onOutcome));
  await Promise.all(customers.map((customer) => customer.shop(end.signal)));
  clearInterval(progress);
  clearTimeout(timer);
  return { latencies, requests, failures, orders, seconds: secondsSince() };
}

/** The reason a request failed; empty if it did not. */
export function troubleOf({ status, trouble }: Outcome): string {
  if (status === undefined) return `got no answer (${trouble})`;
  if (status < 200 || status >= 300) return `answered ${status}`;
  return trouble === undefined ? "" : `answered ${status} ${trouble}`;
}

/**
 * Simulates one customer's visit to a shop, from the home page to an order, and prints each request with its answer.
 *
 * @returns whether the order was placed; the visit ends at the first request that fails
 */
export async function showVisit(url: string, print: (line: string) => void): Promise<boolean> {
  const rows: string[][] = [];
  const end = new AbortController();
  let failed = false;
  const customer = new Customer(url, Infinity, (request, outcome) => {
    const trouble = troubleOf(outcome);
    rows.push([`${request.method} ${request.path}`, trouble || String(outcome.status)]);
    failed = trouble !== "";
    if (failed || request === VISIT.at(-1)) end.abort();
  });
  print("");
  print("A customer registers, logs in, and buys a pair of socks:");
  await customer.shop(end.signal);
  for (const line of textTable(["request", "answer"], rows)) print(line);
  print(
    failed ? "The shop does not work: the last request failed." : "The shop works: the order was placed.",
  );
  return !failed;
}
