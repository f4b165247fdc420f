/** The `HEALTHCHECK` of an image, in simulated time. A `sick` version runs and fails it, a `plain` one has none, and any other passes. */
import { Story } from "./story";
import type { ServiceSpec } from "./workload";

const WEB: ServiceSpec = {
  name: "web",
  replicas: 1,
  version: "good-0",
  update: "START_FIRST",
  isChecked: false,
  watchesImage: true,
};

/** Installs a version without a rollback, and returns the result of the wait. */
async function update({ operator, master }: Story, spec: ServiceSpec) {
  await operator.install(spec, undefined, ["--limit=120"]);
  return master.run("wait-service", ["web", "120"]);
}

it.each([
  ["good-0", "good-1", "good-1"],
  ["good-0", "plain-1", "plain-1"],
  ["good-0", "sick-1", "good-0"],
  ["plain-0", "sick-1", "plain-0"],
  ["sick-0", "sick-1", "sick-1"],
])("an update from %s to %s ends in %s", async (from, to, expected) => {
  for (const strategy of ["START_FIRST", "STOP_FIRST"] as const)
    await Story.play(async (story) => {
      await story.operator.deploy({ ...WEB, update: strategy, version: from }, false, 120);
      await story.world.sleep(15);
      await story.operator.deploy({ ...WEB, update: strategy, version: to }, false, 120);
      await story.world.sleep(100);

      expect(story.running).toEqual([`web-1:${expected}`]);
    }, 3);
});

it("a first version that fails it is deployed, and keeps running", () =>
  Story.play(async (story) => {
    expect(await update(story, { ...WEB, version: "sick-0" })).toMatchObject({ code: 0 });
    await story.world.sleep(600);

    expect([story.running, story.judge.tasks.length]).toEqual([["web-1:sick-0"], 1]);
  }));

it("the old version serves meanwhile, the deploy shows the check's output, and the masters roll back without it", () =>
  Story.play(async (story) => {
    await update(story, WEB);
    await story.operator.install({ ...WEB, version: "sick-1" }, undefined, ["--limit=120"]);
    const result = story.master.on("leader", "await-update", { name: "web", limitSec: 120 });
    await story.world.sleep(100);
    expect(story.running).toEqual(["web-1:good-0", "web-1:sick-1"]);
    expect(await result).toMatchObject({
      reason: expect.stringContaining("its image's HEALTHCHECK: no database"),
    });
    await story.world.sleep(120);

    expect([story.running, story.judge.tasks.length]).toEqual([["web-1:good-0"], 2]);
  }, 3));

it("it also decides for a service that was stopped", () =>
  Story.play(async (story) => {
    const spec = { ...WEB, update: "STOP_FIRST" } as const;
    await update(story, spec);
    await story.master.request("stop", { name: "web" });

    expect(await update(story, { ...spec, version: "sick-1" })).toMatchObject({ code: 1 });
  }));

it("a version that may have written to a volume fails each deploy, and keeps running", () =>
  Story.play(async (story) => {
    const spec = { ...WEB, update: "STOP_FIRST", volume: "volume-db" } as const;
    await update(story, spec);
    for (const version of ["sick-1", "sick-1", "sick-2"])
      expect(await update(story, { ...spec, version })).toMatchObject({
        code: 4,
        stderr: expect.stringContaining("HEALTHCHECK"),
      });
    await story.world.sleep(600);

    expect(story.running).toEqual(["web-1:sick-2"]);
  }));
