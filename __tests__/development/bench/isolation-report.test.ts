import { isolationReport } from "../../../development/bench/isolation/isolation-report";

describe("the report of the isolation", () => {
  it("takes the median of the pairs' ratios, and the worst of all settings", () => {
    const good = { linkSec: [0.2, 0.4], startSec: [0.3], launcher: 0.05, agent: 0.01, memoryMiB: 100 };
    const pairs = [
      { withRules: 96, without: 100 },
      { withRules: 10, without: 50 },
      { withRules: 20, without: 10 },
    ];

    const { details, goals } = isolationReport({
      agents: 50,
      transfers: [{ mtu: 1376, pairs }],
      settings: {
        enforce: good,
        report: { ...good, memoryMiB: 121 },
        mixed: { ...good, startSec: [0.1, 1.2, 0.3] },
      },
    });

    expect(goals.map(({ reached, met }) => [reached, met])).toEqual([
      ["0.96", true],
      ["0.40", true],
      ["1.20", false],
      ["5.00", true],
      ["121.0", false],
    ]);
    expect(details).toContain("| 1.00 ×, 1.00 × | 1.00 ×, 4.00 × |");
  });
});
