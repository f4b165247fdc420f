import { commandsFindings } from "../../../development/bench/commands/commands-report";

const cost = (seconds: number) => ({ seconds, processorSec: 1 });
const command = (name: string, growth: number, hasGoal = true) => ({
  name,
  hasGoal,
  few: cost(2),
  many: cost(2 * growth),
});
const verdictsOf = (...commands: ReturnType<typeof command>[]) =>
  commandsFindings(commands, []).goals.map(({ goal, reached, met }) => [
    goal.split(" ").at(-1),
    reached,
    met,
  ]);

describe("the report on commands", () => {
  it("names the command that is closest to the goal, if all meet it", () => {
    expect(verdictsOf(command("ps", 1.2), command("logs", 1.9), command("diff", 5, false))).toEqual([
      ["logs", "1.90", true],
    ]);
  });

  it("names each command that misses it, the worst first", () => {
    expect(verdictsOf(command("ps", 2.1), command("exec", 2), command("logs", 7))).toEqual([
      ["logs", "7.00", false],
      ["ps", "2.10", false],
    ]);
  });

  it("compares each transfer with its baseline", () => {
    const transfer = (data: string, seconds: number) => ({
      name: "cp",
      baseline: "tar",
      data,
      ours: cost(seconds),
      plain: cost(2),
    });

    expect(commandsFindings([], [transfer("small", 3), transfer("large", 1)]).text).toBe(
      "| time of | small | large |\n| --- | ---: | ---: |\n| cp, to tar | 1.50 × | 0.50 × |",
    );
  });
});
