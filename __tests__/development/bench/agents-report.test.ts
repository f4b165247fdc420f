import { agentsReport } from "../../../development/bench/agents/agents-report";
import type { Figures, Requests } from "../../../development/bench/agents/figures";

const STATE = { path: "/state", isOfAgents: false, isReusing: false, bytes: 3e6, perSec: 0.25 };

function figures(cost: number, requests: Requests[]): Figures {
  const units = { "mesos-router-follow": cost, "mesos-router": 2 };
  const pssMiB = { "mesos-network": 40, "mesos-logs": 30, "mesos-router": 90 };
  const monitoredMemory = { rssMiB: {}, pssMiB: { ...pssMiB, "mesos-metrics": 11 } };
  const small = { waitSec: cost, memory: { rssMiB: {}, pssMiB }, monitoredMemory };
  return {
    small,
    agent: { ...small, restShare: units, routeSec: units, updateSec: units, metricsSec: units },
    leader: { launcherShare: 0.1, launcherMiB: 100, requests },
  };
}

describe("the report of the agents", () => {
  const { text, verdicts } = agentsReport({
    release: "earlier",
    hasMesos: true,
    hasMesosDns: true,
    earlier: figures(4, [STATE, { ...STATE, isOfAgents: true, perSec: 500 }]),
    ours: figures(0.2, [STATE]),
    prices: { buildSec: 1, sendSec: [[0.04, 0.004], [0.04]] },
  });

  it("counts one build of the state for all clients, and one transfer for each", () => {
    expect(text).toContain("extrapolated | 251 % | 26.0 % |");
  });

  it("counts HAProxy at rest, but not in the goals for a change and for memory", () => {
    expect(verdicts.map(({ reached }) => reached).join(" ")).toBe(
      "0.05 0.37 0.14 0.05 0.05 70.0 81.0 70.0 81.0",
    );
    expect(verdicts.filter(({ met }) => !met).map(({ reached }) => reached)).toEqual([
      "0.37",
      "81.0",
      "81.0",
    ]);
  });
});
