import { launcherFindings } from "../../../development/bench/launcher/launcher-report";

describe("the report on the launcher", () => {
  const { text, verdicts } = launcherFindings({
    release: "abc",
    isReal: false,
    rest: [
      {
        tasks: 300,
        most: 3,
        ours: { share: 0.031, memoryMiB: 130, running: 300 },
        earlier: { share: 1.9, memoryMiB: 500, running: 240 },
      },
      { tasks: 1000, most: 10, ours: { share: 0.05, memoryMiB: 90, running: 1000 } },
    ],
    speed: {
      tasks: 50,
      ours: { startSec: 11, restartSec: 0.4 },
      earlier: { startSec: 17, restartSec: 10.5 },
    },
  });

  it("reports a simulated Mesos, and the tasks that the earlier launcher did not start", () => {
    expect(text).toContain("with a simulated Mesos");
    expect(text).toContain("| one processor at rest, 300 tasks | 190.0 % (only 240 ran) | 3.1 % |");
    expect(text).toContain("| memory, 1000 tasks | not tried | 90 MiB |");
    expect(text).toContain("| time until a killed task runs again | 1.00 × | 0.04 × |");
  });

  it("applies the goals only to the current launcher, and the memory goal to the most tasks", () => {
    expect(verdicts.map(({ goal, met }) => [goal, met])).toEqual([
      ["at most 3 % of one processor with 300 tasks", false],
      ["at most 10 % of one processor with 1000 tasks", true],
      ["at most 120 MiB with 1000 tasks", true],
      ["at most 2 s until a killed task runs again", true],
      ["at most 10 s until 50 tasks run", false],
    ]);
  });
});
