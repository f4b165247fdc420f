import { agentsReport } from "../../../development/bench/agents/agents-report";

describe("the report of the agents", () => {
  const units = { "mesos-router-follow": 0.01, "mesos-router": 0.03 };
  const pssMiB = { "mesos-network": 40, "mesos-logs": 30, "mesos-router": 90 };
  const monitoredMemory = { rssMiB: {}, pssMiB: { ...pssMiB, "mesos-metrics": 11 } };
  const small = { waitSec: 1, memory: { rssMiB: {}, pssMiB }, monitoredMemory };
  const state = { path: "/state", isOfAgents: false, isReusing: false, bytes: 3e6, perSec: 0.25 };
  const { details, goals } = agentsReport({
    hasMesos: true,
    small,
    agent: { ...small, restShare: units, routeSec: units, updateSec: units, metricsSec: units },
    leader: {
      launcherShare: 0.1,
      launcherMiB: 100,
      requests: [state, { ...state, path: "/assets/a", perSec: 100 }],
    },
    prices: { buildSec: 1, sendSec: [0.04, 0.001] },
  });

  it("counts a build for each request for the state, and a transfer for every request", () => {
    expect(details).toContain("its Mesos master 36.0 %");
  });

  it("counts HAProxy at rest, but not in the goals for memory", () => {
    expect(goals.map(({ reached, met }) => [reached, met])).toEqual([
      ["4.00", false],
      ["46.0", true],
      ["81.0", false],
      ["81.0", false],
    ]);
  });
});
