import type { Result } from "./play";
import { playSeeds, report, seedsFrom } from "./seeds";

/** `npm run seeds` plays many more. */
const SEEDS = [...seedsFrom(1, 30), /* these have found faults */ 112, 779, 2518, 3639, 22932102, 299585486];

describe("the launchers against a model of Mesos", () => {
  let results: Result[];
  // They only compute, and share the processor with machines that boot in another stage.
  beforeAll(async () => {
    results = await playSeeds([...SEEDS, ...SEEDS.slice(0, 3)], { keepsTraces: true });
  }, 300_000);

  it("break no rule, and recover from all faults", () => {
    const failed = results.filter(({ violation }) => violation !== undefined);
    expect(failed.map((result) => report(result)).join("\n\n")).toBe("");
  });

  it("are tested with 1, 3 and 5 masters", () => {
    const counts = results.map(({ trace }) => /has (\d) masters/.exec(trace[0] ?? "")?.[1]);
    expect(new Set(counts)).toEqual(new Set(["1", "3", "5"]));
  });

  it.each(SEEDS.slice(0, 3))("replay seed %i exactly, whatever was played before", (seed) => {
    const [first, second] = results.filter((result) => result.seed === seed);
    expect(first?.trace.length).toBeGreaterThan(20);
    expect(second?.trace).toEqual(first?.trace);
  });
});
