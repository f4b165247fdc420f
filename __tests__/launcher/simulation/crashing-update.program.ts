/** How long a deploy waits for a version that keeps crashing, in simulated time. */
import { Story } from "./story";
import type { ServiceSpec } from "./workload";

const GOOD: ServiceSpec = {
  name: "cache",
  replicas: 1,
  version: "good-0",
  update: "STOP_FIRST",
  isChecked: true,
};

/** Deploys a version whose tasks end before they are healthy, and returns the seconds that this took. */
async function deployCrashing(story: Story, spec: ServiceSpec, limitSec: number): Promise<number> {
  const start = story.world.time;
  await story.operator.deploy({ ...spec, version: "crashing-1" }, false, limitSec);
  return story.world.time - start;
}

it.each([
  ["within two minutes if the old version is stopped", "STOP_FIRST", 600, 60, 120],
  ["later if a longer time limit announces a slow start", "STOP_FIRST", 900, 360, 420],
  ["at the time limit if the old version still serves", "START_FIRST", 600, 600, 660],
] as const)("a crashing update is undone %s", (_, update, limitSec, least, most) =>
  Story.play(async (story) => {
    await story.operator.deploy({ ...GOOD, update }, false);
    const seconds = await deployCrashing(story, { ...GOOD, update }, limitSec);
    await story.world.sleep(20);

    expect(seconds).toBeGreaterThanOrEqual(least);
    expect(seconds).toBeLessThan(most);
    expect(story.running).toEqual(["cache-1:good-0"]);
  }, 3),
);

it("a crashing service without a previous version gets its whole time limit", () =>
  Story.play(async (story) => {
    expect(await deployCrashing(story, GOOD, 600)).toBeGreaterThanOrEqual(600);
  }));
