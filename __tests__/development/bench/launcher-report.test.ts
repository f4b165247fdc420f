import { launcherFindings } from "../../../development/bench/launcher/launcher-report";

describe("the report on the launcher", () => {
  const { text, goals } = launcherFindings({
    isReal: false,
    rest: [
      { tasks: 50, most: 1, share: 0.011, memoryMiB: 130 },
      { tasks: 1000, most: 3, share: 0.02, memoryMiB: 90 },
    ],
    speed: { tasks: 50, startSec: 11, restartSec: 0.4 },
  });

  it("reports a simulated Mesos", () => {
    expect(text).toContain("a simulated Mesos");
  });

  it("applies the memory goal to the most tasks", () => {
    expect(goals.map(({ goal, met }) => [goal, met])).toEqual([
      ["at most 1 % of one processor with 50 tasks", false],
      ["at most 3 % of one processor with 1000 tasks", true],
      ["at most 120 MiB with 1000 tasks", true],
      ["at most 2 s until a killed task runs again", true],
      ["at most 10 s until 50 tasks run", false],
    ]);
  });
});
