/** Rollbacks of updates that keep crashing, in simulated time. */
import { Story } from "./story";
import { type ServiceSpec, SHARED } from "./workload";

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
  ["within two minutes and a slow pull if the old version is stopped", "STOP_FIRST", 600, 60, 160],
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

const WEB: ServiceSpec = { ...GOOD, name: "web", update: "START_FIRST" };

it("a deploy that gives up early does so while the old version still serves", () =>
  Story.play(async (story) => {
    const { operator, world } = story;
    await operator.deploy(WEB, false);
    const start = world.time;
    await operator.deploy({ ...WEB, version: "crashing-1" }, false, 600, ["--gives-up"]);

    expect(world.time - start).toBeLessThan(120);
    expect(story.running).toEqual(["web-1:good-0"]);
  }));

it.each([
  ["crashing-1", 600],
  ["unhealthy-1", 100],
])("the masters undo %s by themselves if the deploy is interrupted, and all agree", (version, limitSec) =>
  Story.play(async (story) => {
    const db = { ...GOOD, name: "db", volume: "volume-db" };
    await story.operator.deploy(db, false);
    await story.operator.deploy({ ...db, version }, true, limitSec);
    await story.world.sleep(220);

    expect(story.running).toEqual(["db-1:good-0"]);
    for (const master of story.masters)
      expect(JSON.stringify((await master.request("declarations", {})).result)).toContain("db:good-0");
  }, 3),
);

describe("an update that lowers replicas", () => {
  it("keeps all of them if it fails, and ends the surplus once it has succeeded", () =>
    Story.play(async (story) => {
      await story.operator.deploy({ ...WEB, replicas: 3 }, false);
      const first = [...story.judge.tasks];
      await deployCrashing(story, WEB, 45);
      await story.world.sleep(20);
      expect(first.map((task) => task.hasProcesses)).toEqual([true, true, true]);
      expect(story.running).toHaveLength(3);

      await story.operator.deploy({ ...WEB, version: "good-2" }, false);
      await story.world.sleep(20);
      expect(story.running).toEqual(["web-1:good-2"]);
    }, 3));

  it.each([
    ["their room", { replicas: 32 }, {}],
    [
      "their volume for itself",
      { replicas: 2, volume: SHARED, isConcurrent: true },
      { volume: SHARED, update: GOOD.update },
    ],
  ])("ends the surplus first if it needs %s", (_, before, after) =>
    Story.play(async (story) => {
      await story.operator.deploy({ ...WEB, ...before }, false);
      expect(story.running).toHaveLength(before.replicas);
      story.judge.allowFewer("web", 0);
      await story.operator.deploy({ ...WEB, ...after, version: "good-1" }, false);
      await story.world.sleep(20);

      expect(story.running).toEqual(["web-1:good-1"]);
    }),
  );
});

describe("a service that is stopped by hand", () => {
  it("runs its old version after a deploy that fails", () =>
    Story.play(async (story) => {
      await story.operator.deploy(GOOD, false);
      await story.master.request("stop", { name: "cache" });
      await deployCrashing(story, GOOD, 45);
      await story.world.sleep(20);

      expect(story.running).toEqual(["cache-1:good-0"]);
    }));

  const MOUNTED = { volume: "volume-db", subPaths: ["logs"] };

  it.each([
    ["gains a volume", "crashing-1", {}, { volume: "volume-db" }],
    ["gains a folder of its volume", "crashing-1", MOUNTED, { ...MOUNTED, subPaths: ["logs", "data"] }],
    ["keeps its mounts", "good-0", MOUNTED, MOUNTED],
  ])("and %s is left with %s after a failure", (_, version, before, after) =>
    Story.play(async ({ operator, master, world }) => {
      await operator.deploy({ ...GOOD, ...before }, false);
      await master.request("stop", { name: "cache" });
      await operator.deploy({ ...GOOD, ...after, version: "crashing-1" }, false);
      await world.sleep(100);

      expect(JSON.stringify((await master.request("declarations", {})).result)).toContain(`cache:${version}`);
    }),
  );

  it.each([
    ["good-1", "good-1"],
    ["crashing-1", "good-0"],
  ])("ends the deploy of %s at once, and runs %s after a start", (version, result) =>
    Story.play(async (story) => {
      const { operator, world, master } = story;
      await operator.deploy(GOOD, false);
      const start = world.time;
      await Promise.all([
        operator.deploy({ ...GOOD, version }, false, 600),
        world.sleep(4).then(() => master.request("stop", { name: "cache" })),
      ]);
      expect(world.time - start).toBeLessThan(30);
      await master.request("start", { name: "cache" });
      await world.sleep(200);

      expect(story.running).toEqual([`cache-1:${result}`]);
    }),
  );
});
