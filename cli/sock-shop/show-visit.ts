import { textTable } from "../../client/terminal/text-table";
import { Customer } from "./customer";
import { troubleOf } from "./run-load";
import { VISIT } from "./visit";

/**
 * Simulates one customer's visit to a shop, from the home page to an order, and prints each request with its answer.
 *
 * @returns whether the order was placed; the visit ends at the first request that fails
 */
export async function showVisit(url: string, print: (line: string) => void): Promise<boolean> {
  const rows: string[][] = [];
  const end = new AbortController();
  let failed = false;
  const customer = new Customer(url, Infinity, (step, outcome) => {
    const trouble = troubleOf(outcome);
    rows.push([`${step.method} ${step.path}`, trouble || String(outcome.status)]);
    failed = trouble !== "";
    if (failed || step === VISIT.at(-1)) end.abort();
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
