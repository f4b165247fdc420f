import { markdownTable } from "../../results/markdown-table";
import { atMost, type Findings } from "../goal";
import { type ByUnit, CLUSTERS, type Figures, type Prices } from "./figures";

/** All measurements. */
export interface AgentResults extends Figures {
  /** Whether the prices are those of a real Mesos. */
  readonly hasMesos: boolean;
  readonly prices: Prices;
}

/** The units of the agent's program. Each has a process, and so a heap, of its own, to have only the privileges that it needs. */
const PROGRAM = ["mesos-network", "mesos-router-follow", "mesos-logs", "mesos-metrics"];

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);
const total = (figures: ByUnit, units = Object.keys(figures)): number =>
  sum(units.map((unit) => figures[unit] ?? 0));
const percent = (share: number) => `${(share * 100).toFixed(1)} %`;
const seconds = (value: number) => `${value.toFixed(2)} s`;
const mebibytes = (value: number) => `${value.toFixed(0)} MiB`;

/** The part of one processor that the Mesos master would need to build and send its answers. Offers, pings and heartbeats are left out. */
function masterShare({ leader, prices }: AgentResults): number {
  return sum(
    leader.requests.map(
      ({ path, perSec }, index) =>
        perSec * ((prices.sendSec[index] ?? NaN) + (path === "/state" ? prices.buildSec : 0)),
    ),
  );
}

/** The goals of the agents. Memory is PSS with monitoring, without which `mesos-metrics` starts no Node. */
export function agentsReport(results: AgentResults): Findings {
  const { hasMesos, agent, leader } = results;
  return {
    text: `The master's share is extrapolated from ${hasMesos ? "a real Mesos" : "a server in Node"}.`,
    details: detailsOf(results),
    goals: [
      atMost(3.5, "% of one processor for an agent at rest", total(agent.restShare) * 100),
      atMost(
        60,
        `% for the leader of ${CLUSTERS.leader.agents} agents`,
        (leader.launcherShare + masterShare(results)) * 100,
      ),
      ...(["small", "agent"] as const).map((kind) =>
        atMost(
          80,
          `MiB with ${CLUSTERS[kind].tasks} tasks`,
          total(results[kind].monitoredMemory.pssMiB, PROGRAM),
        ),
      ),
    ],
  };
}

function detailsOf(results: AgentResults): string {
  const { small, agent, leader, prices } = results;
  const units = Object.entries(agent.restShare).map(([unit, share]) => [
    ...[unit, percent(share)],
    ...[agent.memory.rssMiB, agent.memory.pssMiB, agent.monitoredMemory.pssMiB].map((figures) =>
      mebibytes(total(figures, [unit])),
    ),
    ...[agent.routeSec, agent.updateSec, agent.metricsSec].map((figures) => seconds(total(figures, [unit]))),
  ]);
  const requests = leader.requests.map(({ path, isOfAgents, isReusing, bytes, perSec }, index) => [
    ...[path, isOfAgents ? "agents" : "launcher", isReusing ? "open" : "new"],
    ...[`${bytes}`, perSec.toFixed(2), `${((prices.sendSec[index] ?? NaN) * 1000).toFixed(2)} ms`],
  ]);
  return [
    markdownTable(
      [
        "unit",
        "at rest",
        "RSS",
        "PSS",
        "with monitoring",
        "a changed route",
        "an updated task",
        "the metrics",
      ],
      units,
    ),
    `An update waits ${seconds(small.waitSec)} for ${CLUSTERS.small.agents} routers, and ${seconds(agent.waitSec)} for ${CLUSTERS.agent.agents}.`,
    `The leader's launcher takes ${percent(leader.launcherShare)} and ${mebibytes(leader.launcherMiB)}, and its Mesos ` +
      `master ${percent(masterShare(results))}. To build /state takes ${seconds(prices.buildSec)}.`,
    markdownTable(["request", "of", "connection", "bytes", "per second", "to send one"], requests),
  ].join("\n\n");
}
