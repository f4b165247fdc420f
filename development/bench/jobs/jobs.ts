import { join } from "node:path";
import { markdownTable } from "../../results/markdown-table";
import { atLeast, atMost, type Findings } from "../goal";
import { SIZE } from "../large-cluster";
import { inOwnNetwork } from "../own-network";
import { ratio } from "../ratio";

/** The number of jobs, each due every minute, and for how many minutes they are measured. */
export const [JOBS, MINUTES] = [100, 2];

/** Measurements of jobs. Numbers for a kind of master are shares of one processor. */
export interface JobFigures {
  /** A master without jobs, which keeps the view of the cluster. */
  readonly view: number;
  readonly leader: number;
  readonly follower: number;
  /** Time until each master had asked all agents. */
  readonly censusSec: number;
  /** Time that a plain HTTP client needs for the same. */
  readonly baselineSec: number;
  /** Requests to agents after the census. */
  readonly agentRequests: number;
  /** Runs that the agents have had, and how many of them differ in their job or their time. */
  readonly runs: number;
  readonly distinct: number;
  /** Successes in the records of the master that has the fewest. */
  readonly recorded: number;
  /** Longest time from the full minute to the start of a run. */
  readonly latestSec: number;
}

/** Measures whether the masters of a large cluster keep up with many jobs. */
export async function measureJobs(): Promise<Findings> {
  const figures = await inOwnNetwork<JobFigures>(join(__dirname, "measure.ts"));
  const { view, leader, follower, runs, distinct } = figures;
  const rows = Object.entries({ "without jobs": view, leading: leader, following: follower }).map(
    ([master, share]) => [...[master, `${(share * 100).toFixed(0)} %`, `${(share / view).toFixed(1)} ×`]],
  );
  const due = JOBS * MINUTES;
  return {
    details: [
      `To ask all ${SIZE} agents after an election takes ${ratio(figures.censusSec, figures.baselineSec)} the baseline. ` +
        `For ${runs} runs, the two masters send ${figures.agentRequests} further requests to agents.`,
      markdownTable(["master", "of one processor", "ratio"], rows),
    ].join("\n\n"),
    goals: [
      atLeast(due, "runs of those that were due", distinct),
      atMost(0, "runs twice", runs - distinct),
      atLeast(due, "successes in the record of each master", figures.recorded),
      atMost(50, `s until the last of ${JOBS} runs starts`, figures.latestSec),
    ],
  };
}
