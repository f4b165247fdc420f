/** A short seed of the team's random commands. `team.search.ts` plays many. */
import { describeFindings } from "./team/search";
import { simulate } from "./team/simulated/simulation";

it("breaks no rule in 60 commands of two people", async () => {
  const { findings, results } = await simulate(21, 60);

  expect(describeFindings(21, findings)).toBe("");
  // A model that made every command fail would find nothing either.
  expect(results).toEqual(
    expect.arrayContaining([
      "deploy 0",
      "deploy 1",
      "scale 0",
      "stop 0",
      "start 0",
      "backup 0",
      "restore 0",
      "copy 0",
      "canary passed",
      "canary failed",
    ]),
  );
});
