import { Command, Option } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import { numberParser, wholeNumber } from "../command-line/parsers";
import { LOAD_TEST_IMAGE, runOnCluster } from "../sock-shop/run-on-cluster";
import { misses, reportLines } from "../sock-shop/report";
import { type Load, runLoad } from "../sock-shop/run-load";
import { abortOnInterrupt } from "../../client/terminal/interrupt";
import { print, progress, warn } from "../../client/terminal/print";

interface LoadTestOptions extends Omit<Load, "url"> {
  readonly maxErrors: number;
  readonly maxP95Ms: number;
  readonly maxP50Ms?: number;
  readonly maxP90Ms?: number;
  readonly maxP99Ms?: number;
  readonly onCluster?: boolean;
  readonly image: string;
}

const HELP = `
Each client registers, logs in, puts a pair of socks into its basket and orders
it, then starts again as a new customer. A request fails with any status but
2xx, without an answer in 30 seconds, or with a catalogue without socks.

--on-cluster takes no limits, and at most 10 minutes. It passes if no request
fails, except for some orders that the shop declines.

Exit codes:
  0  the results are within the limits
  1  a limit was exceeded, or requests failed and no order succeeded
  2  the test could not run, or was interrupted`;

/** How long the first answer of the shop may take, in milliseconds. */
const FIRST_MS = 10_000;

const positive = numberParser("a whole number, at least 1", /^[1-9]\d{0,5}$/);

export const command: Command = new Command("load-test")
  .description("Simulate customers, and fail if errors or response times exceed the limits.")
  .argument("[url]", "address of the shop (default: the first that `open` prints)")
  .option("--clients <number>", "simultaneous customers", positive, 5)
  .option("--rate <number>", "requests per second of all customers together", positive, 20)
  .option("--duration <seconds>", "duration of the test", positive, 30)
  .option("--max-errors <number>", "requests that may fail", wholeNumber, 0)
  .option("--max-p50-ms <ms>", "time within which half of the answers must come", wholeNumber)
  .option("--max-p90-ms <ms>", "time within which 90 of 100 must come", wholeNumber)
  .option("--max-p95-ms <ms>", "time within which 95 of 100 must come", wholeNumber, 5000)
  .option("--max-p99-ms <ms>", "time within which 99 of 100 must come", wholeNumber)
  .addOption(
    new Option(
      "--on-cluster",
      "run upstream's load test as a task instead, with rate × duration requests",
    ).conflicts(["maxErrors", "maxP50Ms", "maxP90Ms", "maxP95Ms", "maxP99Ms"]),
  )
  .option("--image <name>", "image for --on-cluster", LOAD_TEST_IMAGE)
  .addHelpText("after", HELP)
  .action(async (url: string | undefined, options: LoadTestOptions) => {
    if (!options.onCluster) return loadTest(url ?? (await cluster()).fronts[0] ?? "", options);
    const test = { ...options, requests: options.rate * options.duration };
    process.exitCode = await runOnCluster(await cluster(), test, abortOnInterrupt());
  });

async function loadTest(given: string, options: LoadTestOptions): Promise<void> {
  const url = shopUrl(given);
  if (options.rate < options.clients)
    throw new Error(
      `'--rate' must be at least one request a second for each of ${options.clients} clients, got ${options.rate}`,
    );
  await expectShop(url);
  const stop = abortOnInterrupt();
  const result = await runLoad({ ...options, url }, progress, stop);
  print(reportLines(result).join("\n"));
  if (stop.aborted) throw new Error("the load test was interrupted");
  const maxMs = { 50: options.maxP50Ms, 90: options.maxP90Ms, 95: options.maxP95Ms, 99: options.maxP99Ms };
  const missed = misses(result, { maxErrors: options.maxErrors, maxMs });
  missed.forEach(warn);
  process.exitCode = missed.length === 0 ? 0 : 1;
}

/** Turns an address as people type it into a URL: `http://` may be missing. */
function shopUrl(given: string): string {
  const url = given.includes("://") ? given : `http://${given}`;
  if (!/^https?:\/\//.test(url) || !URL.canParse(url)) {
    throw new Error(
      `the shop's address must be a URL like "http://203.0.113.8", got ${JSON.stringify(given)}`,
    );
  }
  return url.replace(/\/$/, "");
}

/** Fails before the test if nothing answers at the URL. */
async function expectShop(url: string): Promise<void> {
  await fetch(url, { signal: AbortSignal.timeout(FIRST_MS) }).then(
    (response) => response.arrayBuffer(),
    (error: Error) => {
      const why = (error.cause as Error | undefined)?.message || error.message;
      throw new Error(`nothing answers at ${JSON.stringify(url)}, got ${JSON.stringify(why)}`);
    },
  );
}
