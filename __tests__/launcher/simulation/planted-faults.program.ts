import { PLANTED_FAULTS } from "./mutations";
import type { Result } from "./play";
import { playSeeds, report, seedsFrom } from "./seeds";

describe("the simulation", () => {
  it.each(PLANTED_FAULTS)("finds a launcher that $name", async (fault) => {
    const isFound = ({ violation }: Result): boolean => violation?.startsWith(fault.violation) ?? false;
    const results = await playSeeds(seedsFrom(fault.seed, 600), { mutation: fault, until: isFound });
    const reports = results.filter(isFound).map((result) => report(result));
    expect(reports).toEqual([expect.stringMatching(/VIOLATION[^]*SEED=\d+ npm run seeds$/)]);
  });

  it("refuses a fault whose code is no longer in the launcher", async () => {
    const mutation = { file: "launcher/services/restart-and-update-rules.ts", from: "no such code", to: "" };
    await expect(playSeeds([1], { mutation })).rejects.toThrow("must contain this once");
  });
});
