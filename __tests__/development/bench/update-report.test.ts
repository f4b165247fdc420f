import { updateTables, updateGoals } from "../../../development/bench/update/update-report";

describe("the report on updates", () => {
  const results = {
    cdktf: { unchanged: 10, install: 10, running: 11, taskAnswer: 12, shopAnswer: 15, end: 20 },
    ours: { unchanged: 3, install: 4, running: 5.5, taskAnswer: 6, shopAnswer: 9.3, end: 14 },
  };

  it("compares each step of our deploy with that of cdktf", () => {
    expect(updateTables(results).details?.split("\n").slice(2)).toEqual([
      "| a deploy without changes ends | 1.00 × | 0.30 × | 0.30 |",
      "| an update: the master has the new version | 1.00 × | 0.40 × | 0.40 |",
      "| its task runs | 1.10 × | 0.55 × | 0.50 |",
      "| it answers at its own address | 1.20 × | 0.60 × | 0.50 |",
      "| it answers a customer | 1.50 × | 0.93 × | 0.62 |",
      "| the deploy ends | 2.00 × | 1.40 × | 0.70 |",
    ]);
  });

  it("judges by the first answer to a customer", () => {
    expect(updateGoals(results).map(({ reached, met }) => [reached, met])).toEqual([
      ["0.30", true],
      ["0.62", false],
      ["6.30", false],
    ]);
  });
});
