import { join } from "node:path";
import { isOnPath } from "../../../client/terminal/find-program";
import { markdownTable } from "../../results/markdown-table";
import { atLeast, atMost, type Findings } from "../goal";
import { inOwnNetwork } from "../own-network";
import { ratio } from "../ratio";
import type { Search } from "./searches";
import type { Throughput } from "./throughput";

/** The output of `measure.ts`. */
export interface RequestFigures {
  readonly throughput: Throughput;
  readonly searches: readonly Search[];
}

/** Measures what the log of requests costs, and how long a search takes. */
export async function measureRequests(): Promise<Findings> {
  if (process.getuid?.() !== 0) throw new Error("requests needs root; run: sudo npm run bench -- requests");
  const missing = ["haproxy", "wrk"].find((program) => !isOnPath(program));
  if (missing !== undefined)
    throw new Error(`requests needs ${missing} on PATH; run: sudo .ci/install-tools`);
  const { throughput, searches } = await inOwnNetwork<RequestFigures>(join(__dirname, "measure.ts"));
  const { share, parts, logged } = throughput;
  const costs = Object.entries(parts).map(([name, cost]) => `${name} ${(100 * cost).toFixed(1)} %`);
  const rows = searches.map(({ options, found, seconds, grepSeconds }) => [
    `\`${options}\``,
    String(found),
    ratio(seconds, grepSeconds),
  ]);
  const slowest = Math.max(
    ...searches.filter(({ isSummary }) => !isSummary).map((one) => one.seconds / one.grepSeconds),
  );
  return {
    details: [
      `The log adds this to the processor time of a request: ${costs.join(", ")}. It has ${(100 * logged).toFixed(1)} % of the requests.`,
      markdownTable(["search", "requests found", "time, to that of `grep`"], rows),
    ].join("\n\n"),
    goals: [
      atLeast(0.9, "times the throughput without the log", share),
      atMost(3, "times the time of `grep` for the slowest search for lines", slowest),
    ],
  };
}
