import { eventually } from "../../simulation/aws/account/eventually";
import { seedsOr } from "../support/seeds";
import { expectAllToStart, SERVICES, shuffledServices } from "./fourteen-services";
import { ServiceCluster } from "./service-cluster";

const SEEDS = [1, 2, 3, 4];

/** Some services usually wait for ever without turns in the first of these. */
const SEEDS_WITHOUT_TURNS = Array.from({ length: 12 }, (_, index) => index + 1);

describe("14 services of 0.4 cpu, of which 15 would fit, started side by side on 3 agents of 2 cpus, all run", () => {
  it.each(seedsOr(SEEDS))("seed %i", (seed) => expectAllToStart(0.4, seed));
});

describe("the checks of these starts detect real faults:", () => {
  it("some starts wait for ever unless they take turns to get an offer", async () => {
    let starving = 0;
    for (const seed of SEEDS_WITHOUT_TURNS) {
      starving = await starvingWithoutTurns(seed);
      if (starving > 0) break;
    }

    expect(starving).toBeGreaterThan(0);
  }, 300_000);

  it("a duplicate replica that is started by hand is detected", async () => {
    const cluster = await ServiceCluster.boot(1);
    try {
      await cluster.start(["service-0"], 0.4);
      await eventually(() => cluster.running.length === 1, 30_000);
      const seen = eventually(() => cluster.mostCopies === 2, 30_000);
      await cluster.startByHand(["service-0"], 0.4, seen);

      expect(cluster.mostCopies).toBe(2);
    } finally {
      await cluster.close();
    }
  });
});

/** How many of the services wait for ever where all look for an offer at once. */
async function starvingWithoutTurns(seed: number): Promise<number> {
  const services = await shuffledServices(seed);
  const cluster = await ServiceCluster.boot(seed);
  try {
    const starving = eventually(
      () => cluster.running.length + cluster.starving === SERVICES.length,
      30_000,
    ).then(() => cluster.starving);
    await cluster.startByHand(services, 0.4, starving);
    return await starving;
  } finally {
    await cluster.close();
  }
}
