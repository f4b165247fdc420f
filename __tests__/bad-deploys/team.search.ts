/** The team's random commands in simulated time. __tests__/README.md lists the variables. */
import { seedsOr } from "../support/seeds";
import { describeFindings, describeResults } from "./team/search";
import { simulate } from "./team/simulated/simulation";

const SECONDS = Number(process.env.SEARCH_SECONDS ?? Infinity);
const COMMANDS = Number(process.env.SEARCH_COMMANDS ?? (SECONDS < Infinity ? Infinity : 3000));

/** The commands of one seed. Each has a new cluster, so that a finding is quick to repeat. */
const OF_SEED = 100;

it.each(seedsOr([1]))(
  "finds no broken rule from the seed %d on",
  async (first) => {
    const end = Date.now() + 1000 * SECONDS;
    const findings: string[] = [];
    const results: string[] = [];
    for (let seed = first; results.length < COMMANDS && Date.now() < end; seed++) {
      const search = await simulate(seed, Math.min(OF_SEED, COMMANDS));
      results.push(...search.results);
      if (search.findings.length > 0) findings.push(describeFindings(seed, search.findings));
    }
    process.stderr.write(`${describeResults([{ results }])}\n`);
    if (findings.length > 0) throw new Error(findings.join("\n\n"));
    expect(results.length).toBeGreaterThan(0);
  },
  3_600_000,
);
