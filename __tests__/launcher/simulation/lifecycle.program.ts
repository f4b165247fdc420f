/** Slow starts and restart policies, in simulated time. A `slow` version listens after 300 seconds. */
import { Story } from "./story";
import type { ServiceSpec } from "./workload";

const WEB: ServiceSpec = {
  name: "web",
  replicas: 1,
  version: "good-0",
  update: "STOP_FIRST",
  isChecked: true,
};
const IMPLIED = { isCheckImplied: true } as const;

/** The longest pull of an image by a simulated agent. */
const PULL_SEC = 40;

function crash(story: Story): void {
  for (const executor of story.agentOf("web-1").executors.values()) executor.crash();
}

it.each([
  ["our own check", IMPLIED, "STOP_FIRST", "slow-1"],
  ["our own check", IMPLIED, "START_FIRST", "slow-1"],
  ["the user's check", {}, "STOP_FIRST", "good-0"],
] as const)("a slow update with %s (%j, %s) ends in %s", (_, more, update, version) =>
  Story.play(async (story) => {
    await story.operator.deploy({ ...WEB, ...more, update }, false);
    await story.operator.deploy({ ...WEB, ...more, update, version: "slow-1" }, false);
    await story.world.sleep(300);

    expect(story.running).toEqual([`web-1:${version}`]);
    expect([...story.judge.tasks].filter((task) => task.version === "slow-1")).toHaveLength(1);
  }),
);

it("the deploy names the port, and the masters roll back if the slow version then crashes", () =>
  Story.play(async (story) => {
    await story.operator.deploy(WEB, false);
    await story.operator.deploy({ ...WEB, ...IMPLIED, version: "slow-1" }, true);
    expect(await story.master.run("wait-service", ["web", "120"])).toMatchObject({
      code: 4,
      stderr: expect.stringContaining("web: web-1 does not listen on port 8000 yet"),
    });
    crash(story);
    await story.world.sleep(60);

    expect(story.running).toEqual(["web-1:good-0"]);
  }));

it("an update that keeps crashing is still undone early", () =>
  Story.play(async (story) => {
    const more = { ...IMPLIED, restart: "unlimited" } as const;
    await story.operator.deploy(WEB, false);
    await story.operator.deploy({ ...WEB, ...more, version: "crashing-1" }, true, 600);
    await story.world.sleep(220);

    expect(story.running).toEqual(["web-1:good-0"]);
  }));

it.each([
  ["unlimited", [1, 1, 1, 1]],
  [2, [1, 1, 0]],
  [0, [0]],
] as const)(
  "with %s restarts, %j tasks run soon after each crash, and one after a start by hand",
  (limit, counts) =>
    Story.play(async (story) => {
      await story.operator.deploy({ ...WEB, restart: limit }, false);
      for (const count of counts) {
        crash(story);
        await story.world.sleep(count === 0 ? 100 : 15);
        expect(story.cluster.agents.flatMap(({ executors }) => [...executors])).toHaveLength(count);
        await story.world.sleep(PULL_SEC);
        expect(story.running).toHaveLength(count);
      }
      for (const request of ["stop", "start"] as const) await story.master.request(request, { name: "web" });
      await story.world.sleep(20 + PULL_SEC);

      expect(story.running).toHaveLength(1);
    }),
);

it("any other service that takes a minute to shut down has ended when stop returns", () =>
  Story.play(async (story) => {
    await story.operator.deploy(WEB, false);
    for (const executor of story.agentOf("web-1").executors.values()) executor.graceSec = () => 60;

    expect(await story.master.request("stop", { name: "web" })).toMatchObject({ code: 0 });
    expect(story.running).toEqual([]);
  }));

describe("a Compose service that takes a minute to shut down", () => {
  const more = { restart: "unlimited" } as const;
  const play = (steps: (story: Story) => Promise<void>): Promise<void> =>
    Story.play(async (story) => {
      await story.operator.deploy({ ...WEB, ...more }, false);
      for (const executor of story.agentOf("web-1").executors.values()) executor.graceSec = () => 60;
      await steps(story);
    });

  it("ends before its successor starts", () =>
    play(async (story) => {
      await story.operator.deploy({ ...WEB, ...more, version: "good-1" }, true, 600);
      await story.world.sleep(50);
      expect(story.running).toEqual(["web-1:good-0"]);
      await story.world.sleep(30 + PULL_SEC);
      expect(story.running).toEqual(["web-1:good-1"]);
    }));

  it("has ended when stop returns", () =>
    play(async (story) => {
      expect(await story.master.request("stop", { name: "web" })).toMatchObject({ code: 0 });
      expect(story.running).toEqual([]);
    }));

  it("holds nothing up once its agent is lost", () =>
    play(async (story) => {
      await story.operator.deploy({ ...WEB, ...more, version: "good-1" }, true, 600);
      await story.world.sleep(20);
      story.agentOf("web-1").switchOff();
      await story.world.sleep(300);
      expect(story.running).toEqual(["web-1:good-1"]);
    }));
});
