/** Compose services that must not run again after a failure, in simulated time. A `crashing` version exits with 1 within 8 seconds. */
import type { RestartLimit } from "../../../lib/contracts/task-spec";
import { Story } from "./story";
import type { ServiceSpec } from "./workload";

const stepWith = (policy: RestartLimit, version = "crashing-0"): ServiceSpec => ({
  name: "step",
  replicas: 1,
  version,
  update: "STOP_FIRST",
  isChecked: false,
  mayComplete: true,
  restart: policy,
});

/** The number of tasks that were launched, a while later. */
async function runs({ world, judge }: Story): Promise<number> {
  await world.sleep(120);
  return judge.tasks.length;
}

function crash(story: Story, code?: number): void {
  for (const executor of story.agentOf("step-1").executors.values()) executor.crash(code);
}

async function untilItRuns(story: Story): Promise<void> {
  while (story.running.length === 0) await story.world.sleep(0.5);
}

it.each([
  ["if-served", 1],
  [0, 1],
  [2, 3],
] as const)(
  "with the policy %s, a step that fails has %i runs, whichever master leads, until it is started by hand",
  (policy, count) =>
    Story.play(async (story) => {
      await story.operator.install(stepWith(policy));
      expect(await runs(story)).toBe(count);
      await story.reboot(story.master);
      await story.reboot(...story.masters);
      for (const request of ["stop", "start"] as const) await story.askAll(request, { name: "step" });
      expect(await runs(story)).toBe(count);
      for (const master of story.masters) {
        expect(JSON.parse((await master.run("status", [])).stdout)).toMatchObject([{ unit: "failed" }]);
        expect(await master.run("wait-service", ["step", "600"])).toMatchObject({
          code: 1,
          stderr: expect.stringContaining("Command exited with status 1"),
        });
      }

      await Promise.all(story.masters.map((master) => master.request("start", { name: "step" })));
      expect(await runs(story)).toBe(2 * count);
    }, 3),
);

it("a step that has failed and was stopped runs again at the first restart", () =>
  Story.play(async (story) => {
    await story.operator.install(stepWith(0));
    expect(await runs(story)).toBe(1);
    await story.askAll("stop", { name: "step" });

    await story.askAll("start", { name: "step", isRestart: true });

    expect(await runs(story)).toBe(2);
  }, 3));

it("a step that fails after half a minute runs once", () =>
  Story.play(async (story) => {
    await story.operator.install(stepWith("if-served", "good-0"));
    await untilItRuns(story);
    await story.world.sleep(30);
    crash(story);

    expect(await runs(story)).toBe(1);
  }));

it("one that is killed from outside starts again", () =>
  Story.play(async (story) => {
    await story.operator.install(stepWith("if-served", "good-0"));
    await untilItRuns(story);
    crash(story, 137);

    expect([await runs(story), story.running]).toEqual([2, ["step-1:good-0"]]);
  }));

it("a service that has served restarts after quick failures too, under another leader and in another version", () =>
  Story.play(async (story) => {
    await story.operator.deploy(stepWith("if-served", "good-0"), false);
    await story.world.sleep(90);
    await story.reboot(story.master);
    await story.operator.install(stepWith("if-served", "good-1"));
    while (story.running[0] !== "step-1:good-1") await story.world.sleep(0.5);
    for (let round = 0; round < 2; round++) {
      crash(story);
      await story.world.sleep(1);
      await untilItRuns(story);
    }

    expect([await runs(story), story.running]).toEqual([4, ["step-1:good-1"]]);
  }, 3));

it("a master whose disk cannot take the mark of a server goes on restarting other services", () =>
  Story.play(async (story) => {
    const { disk } = story.master;
    const write = disk.write.bind(disk);
    disk.write = (path, ...rest) => {
      if (path.includes(".served")) throw new Error("ENOSPC");
      write(path, ...rest);
    };
    await story.operator.deploy(stepWith("if-served", "good-0"), false);
    await story.operator.deploy({ ...stepWith("unlimited", "good-0"), name: "web" }, false);
    await story.world.sleep(90);
    const web = [...story.agentOf("web-1").executors.values()].find(({ task }) => task.id.service === "web");
    web?.crash();

    expect([await runs(story), story.running]).toEqual([3, ["step-1:good-0", "web-1:good-0"]]);
  }));

it("a long step that has completed does not count as a server", () =>
  Story.play(async (story) => {
    await story.operator.deploy(stepWith("if-served", "good-0"), false);
    await story.world.sleep(90);
    for (const executor of story.agentOf("step-1").executors.values()) executor.finish();
    await story.world.sleep(10);
    await story.operator.install(stepWith("if-served", "crashing-1"));
    await story.reboot(story.master);

    expect(await runs(story)).toBe(2);
  }, 3));
