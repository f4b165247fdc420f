import { routesReport } from "../../../development/bench/routes/routes-report";

describe("the report of the routes", () => {
  it("counts only what routes add to the view, and spreads the agents over the masters", () => {
    const { text, verdicts } = routesReport({
      master: {
        ...{ view: 0.08, oneMaster: 0.1, threeMasters: 0.11, serving: 0.09, isRealMesos: true },
        ...{ requestsPerSec: 70, periodSec: 29, stateBytes: 2e6, stateSec: 0.002 },
      },
      agent: { firstSec: 9, laterSec: 3, statusSec: 1, idle: 0.001, memoryMiB: 100 },
    });

    expect(verdicts.map(({ reached, met }) => [reached, met])).toEqual([
      ["11.0", false],
      ["6.00", true],
    ]);
    expect(text).toContain("each second | 0.0 % | 200 % | 200 % | 25.0 × |");
  });
});
