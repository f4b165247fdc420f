import { decisionOn } from "../../../../development/real-provider/queried-aws";
import { SimulatedAws } from "../../../../development/real-provider/simulated-aws";
import { WRONG_RESOURCES } from "../../../../development/real-provider/wrong-resources";

describe("the simulated provider refuses the same resources as the real one", () => {
  const aws = new SimulatedAws();

  test.each(WRONG_RESOURCES)("$type: $fault", async ({ kind, type, config, refused }) => {
    expect(await decisionOn(aws, kind, type, config)).toBe(refused ? "refused" : "accepted");
  });
});
