import { markdownTable } from "../../results/markdown-table";
import { atMost, type Findings } from "../goal";
import { type ByUnit, CLUSTERS, type Figures, type Memory, type Prices } from "./figures";
import { ratio } from "../ratio";

/** All measurements of both versions. In `prices`, the earlier one comes first. */
export interface AgentResults {
  readonly release: string;
  readonly hasMesos: boolean;
  readonly hasMesosDns: boolean;
  readonly earlier: Figures;
  readonly ours: Figures;
  readonly prices: Prices;
}

/** `masterShare` is the part of one processor that the Mesos master would need for its requests. */
type Version = Figures & { readonly masterShare: number };

const [FOLLOWER, HAPROXY, METRICS] = ["mesos-router-follow", "mesos-router", "mesos-metrics"];
/** The units of the agent's program. */
const PROGRAM = ["mesos-network", FOLLOWER, "mesos-logs", METRICS];

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);
const total = (figures: ByUnit, units = Object.keys(figures)): number =>
  sum(units.map((unit) => figures[unit] ?? 0));
const withoutDns = (figures: ByUnit): number => total(figures) - total(figures, ["mesos-dns"]);
const percent = (share: number) => `${(share * 100).toFixed(share < 1 ? 1 : 0)} %`;
const seconds = (value: number) => `${value.toFixed(2)} s`;
const mebibytes = (value: number) => `${value.toFixed(0)} MiB`;

/** The goal of a row is the highest ratio of our figure to the earlier one. */
const ROWS: readonly [
  what: string,
  format: (value: number, earlier: number) => string,
  figure: (of: Version) => number,
  goal?: number,
][] = [
  ["a changed route", ratio, ({ agent }) => total(agent.routeSec, [FOLLOWER]), 0.1],
  ["the same with HAProxy's reload", ratio, ({ agent }) => total(agent.routeSec, [FOLLOWER, HAPROXY])],
  ["an updated task", ratio, ({ agent }) => withoutDns(agent.updateSec)],
  ["a request for the metrics", ratio, ({ agent }) => total(agent.metricsSec, [METRICS])],
  ["an agent at rest", percent, ({ agent }) => total(agent.restShare), 0.25],
  ["the same without `mesos-dns`", percent, ({ agent }) => withoutDns(agent.restShare)],
  [
    `the leader of ${CLUSTERS.leader.agents} agents`,
    percent,
    (of) => of.leader.launcherShare + of.masterShare,
    0.25,
  ],
  ["its launcher", percent, ({ leader }) => leader.launcherShare],
  ["its Mesos master, extrapolated", percent, ({ masterShare }) => masterShare],
  ["memory of its launcher", mebibytes, ({ leader }) => leader.launcherMiB],
  [`the wait for ${CLUSTERS.small.agents} routers`, ratio, ({ small }) => small.waitSec, 0.5],
  [`the wait for ${CLUSTERS.agent.agents} routers`, ratio, ({ agent }) => agent.waitSec, 0.5],
];

/** Mesos builds one answer for equal requests that wait together. This assumes the best case, in which all share that of the most frequent asker. */
function withMaster(figures: Figures, buildSec: number, sendSec: readonly number[] = []): Version {
  const { requests } = figures.leader;
  const statesPerSec = (ofAgents: boolean) =>
    sum(
      requests
        .filter(({ path, isOfAgents }) => path === "/state" && isOfAgents === ofAgents)
        .map(({ perSec }) => perSec),
    );
  const builds = Math.max(statesPerSec(false), statesPerSec(true) / CLUSTERS.leader.agents);
  const sending = sum(requests.map(({ perSec }, index) => perSec * (sendSec[index] ?? NaN)));
  return { ...figures, masterShare: builds * buildSec + sending };
}

/** The tables and goals of the agents. */
export function agentsReport(results: AgentResults): Findings {
  const { release, hasMesos, hasMesosDns, prices } = results;
  const earlier = withMaster(results.earlier, prices.buildSec, prices.sendSec[0]);
  const ours = withMaster(results.ours, prices.buildSec, prices.sendSec[1]);
  const memories = (["small", "agent"] as const).flatMap((kind): [string, Memory][] => [
    [`${CLUSTERS[kind].tasks} tasks`, ours[kind].memory],
    [`${CLUSTERS[kind].tasks} tasks and monitoring`, ours[kind].monitoredMemory],
  ]);
  const text = [
    `The cost of requests is measured on ${hasMesos ? "a real Mesos" : "a server in Node"}. ` +
      `The agent of ${release} runs ${hasMesosDns ? "the real" : "without"} Mesos-DNS.`,
    markdownTable(
      ["figure", release, "now", "ratio"],
      ROWS.map(([what, format, figure]) => [
        what,
        format(figure(earlier), figure(earlier)),
        format(figure(ours), figure(earlier)),
        (figure(ours) / figure(earlier)).toFixed(2),
      ]),
    ),
    markdownTable(
      ["memory of the program with", ...PROGRAM.map((unit) => `RSS of \`${unit}\``), "PSS of all"],
      memories.map(([what, { rssMiB, pssMiB }]) => [
        what,
        ...[...PROGRAM.map((unit) => total(rssMiB, [unit])), total(pssMiB, PROGRAM)].map(mebibytes),
      ]),
    ),
  ].join("\n\n");
  return {
    text,
    details: [
      ...[
        `${release}:`,
        ...detailsOf(earlier, prices.sendSec[0]),
        "Now:",
        ...detailsOf(ours, prices.sendSec[1]),
      ],
      `To build /state takes ${seconds(prices.buildSec)}.`,
    ].join("\n\n"),
    verdicts: [
      ...ROWS.flatMap(([what, , figure, goal]) =>
        goal === undefined
          ? []
          : atMost(goal, `times the earlier figure for ${what}`, figure(ours) / figure(earlier)),
      ),
      ...memories.map(([what, { pssMiB }]) => atMost(80, `MiB with ${what}`, total(pssMiB, PROGRAM))),
    ],
  };
}

function detailsOf({ agent, leader }: Figures, sendSec: readonly number[] = []): string[] {
  const units = Object.entries(agent.restShare).map(([unit, share]) => [
    ...[unit, percent(share), mebibytes(total(agent.monitoredMemory.pssMiB, [unit]))],
    ...[agent.routeSec, agent.updateSec].map((figures) => seconds(total(figures, [unit]))),
  ]);
  const requests = leader.requests.map(({ path, isOfAgents, isReusing, bytes, perSec }, index) => [
    ...[path, isOfAgents ? "agents" : "launcher", isReusing ? "open" : "new"],
    ...[`${bytes}`, perSec.toFixed(2), `${((sendSec[index] ?? NaN) * 1000).toFixed(2)} ms`],
  ]);
  return [
    markdownTable(["unit", "at rest", "PSS", "a changed route", "an updated task"], units),
    markdownTable(["request", "of", "connection", "bytes", "per second", "to send one"], requests),
  ];
}
