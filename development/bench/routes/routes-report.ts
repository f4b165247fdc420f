import { markdownTable } from "../../results/markdown-table";
import { atMost, type Findings } from "../goal";
import { SIZE } from "../large-cluster";

/** Measurements of masters. Numbers without a unit in their name are shares of one processor. */
export interface MasterFigures {
  /** Keeping the view of a cluster without routes. */
  readonly view: number;
  /** Keeping the view with routes and publishing them, as the only master and as one of three. */
  readonly oneMaster: number;
  readonly threeMasters: number;
  /** Answering all agents without TLS, beyond what a server needs that nobody asks. */
  readonly serving: number;
  readonly isRealMesos: boolean;
  readonly requestsPerSec: number;
  readonly periodSec: number;
  readonly stateBytes: number;
  /** Processor time to send that many bytes once. */
  readonly stateSec: number;
}

/**
 * Measurements of an agent on which each route has a name with a certificate. Seconds are processor time, and those of a
 * configuration include HAProxy's check of it.
 */
export interface AgentFigures {
  readonly firstSec: number;
  readonly laterSec: number;
  readonly statusSec: number;
  /** HAProxy's share of one processor without requests, while it checks each replica every second. */
  readonly idle: number;
  readonly memoryMiB: number;
}

/** All figures of the routes. */
export interface RouteFigures {
  readonly master: MasterFigures;
  readonly agent: AgentFigures;
}

const percent = (share: number) => `${(share * 100).toFixed(share < 1 ? 1 : 0)} %`;
const seconds = (value: number) => `${value.toFixed(1)} s`;

/** The tables and goals of the routes. */
export function routesReport({ master, agent }: RouteFigures): Findings {
  const { view, serving } = master;
  const ways = [
    { way: "1 master", publishing: master.oneMaster - view, serving },
    { way: "each of 3 masters", publishing: master.threeMasters - view, serving: serving / 3 },
    { way: "every agent asks for `/state` each second", publishing: 0, serving: SIZE * master.stateSec },
  ].map((way) => ({ ...way, sum: way.publishing + way.serving }));
  const rows = ways.map(({ way, publishing, serving: its, sum }) => [
    ...[way, percent(publishing), percent(its), percent(sum)],
    `${(sum / view).toFixed(1)} ×`,
  ]);
  const text = [
    `${master.isRealMesos ? "A real" : "The simulated"} Mesos serves \`/assets\`. Each agent asks every ${master.periodSec} s, ` +
      `which makes ${master.requestsPerSec.toFixed(0)} requests a second. \`/state\` has ${(master.stateBytes / 1e6).toFixed(1)} MB.`,
    `Without routes, the launcher's view of the cluster takes ${percent(view)} of one processor. Routes add:`,
    markdownTable(["way", "publishing", "serving", "together", "ratio to the view"], rows),
    markdownTable(
      ["on each agent", "cost"],
      [
        ["first configuration", seconds(agent.firstSec)],
        ["each later one", seconds(agent.laterSec)],
        ["metrics of all routes", seconds(agent.statusSec)],
        ["HAProxy while no replica answers", percent(agent.idle)],
        ["memory of HAProxy", `${agent.memoryMiB.toFixed(0)} MiB`],
      ],
    ),
  ].join("\n\n");
  const goals = ways.slice(0, 2);
  return {
    text,
    verdicts: goals.map(({ way, sum }) => atMost(10, `% of one processor on ${way}`, sum * 100)),
  };
}
