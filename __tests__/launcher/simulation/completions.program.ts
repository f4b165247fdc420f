/** Services that may complete, on the model of Mesos that the seeds use. */
import { PATHS } from "./host-process";
import type { LauncherMachine } from "./launcher-machine";
import { Story } from "./story";
import type { ServiceSpec } from "./workload";

const ONCE: ServiceSpec = {
  name: "cache",
  replicas: 1,
  version: "ending-0",
  update: "START_FIRST",
  isChecked: true,
  mayComplete: true,
};
const SERVER = { ...ONCE, version: "good-0" };

/** The versions of all tasks that were launched, a while later. */
async function runs({ world, judge }: Story): Promise<string[]> {
  await world.sleep(60);
  return judge.tasks.filter(({ id }) => !id.isFill).map(({ version }) => version);
}

const onAll = ({ masters }: Story, command: string, ...args: string[]) =>
  Promise.all(masters.map((master) => master.run(command, args)));

it("a service that has completed is as declared on all masters, and outlasts reboots, a stop and the same deploy", () =>
  Story.play(async (story) => {
    await story.operator.install(ONCE);
    expect((await onAll(story, "wait-service", "cache", "60")).map(({ code }) => code)).toEqual([0, 0, 0]);
    await story.reboot(story.master);
    await story.reboot(...story.masters);
    await story.askAll("stop", { name: "cache" });
    await story.askAll("start", { name: "cache" });
    await story.operator.deploy(ONCE, false);

    expect(await runs(story)).toEqual(["ending-0"]);
    for (const { stdout } of await onAll(story, "status"))
      expect(JSON.parse(stdout)).toMatchObject([
        { unit: "inactive", completed: story.judge.tasks[0]?.framework, mesos: [] },
      ]);
  }, 3));

it("a completion outlasts the replacement of one master after another", () =>
  Story.play(async (story) => {
    await story.operator.deploy(ONCE, false);
    for (const master of story.masters) {
      await story.world.sleep(10);
      await story.replace(master);
      await story.operator.deploy(ONCE, false);
    }

    expect(await runs(story)).toEqual(["ending-0"]);
  }, 3));

it("a restart by hand runs it again, also if a master misses that", () =>
  Story.play(async (story) => {
    await story.operator.deploy(SERVER, false);
    for (const executor of story.agentOf("cache-1").executors.values()) executor.finish();
    expect(await runs(story)).toEqual(["good-0"]);
    const away = story.reboot(story.masters.find((one) => one !== story.master) as LauncherMachine);
    await story.askAll("restart-replica", { replica: "cache-1" });
    await away;
    await story.reboot(story.master);
    for (const executor of story.agentOf("cache-1").executors.values()) executor.crash();

    expect([await runs(story), story.running]).toEqual([["good-0", "good-0", "good-0"], ["cache-1:good-0"]]);
  }, 3));

it("a master that has not heard of a restart waits for the new run", () =>
  Story.play(async (story) => {
    await story.operator.deploy(SERVER, false);
    for (const executor of story.agentOf("cache-1").executors.values()) executor.finish();
    await story.world.sleep(60);
    const follower = story.masters.find((one) => one !== story.master) as LauncherMachine;
    await story.askAll("restart-replica", { replica: "cache-1" });
    while (story.judge.tasks.length < 2) await story.world.sleep(0.01);

    const { code, stderr } = await follower.run("wait-service", ["cache", "60"]);

    expect(stderr).not.toContain("has completed");
    expect([code, story.running]).toEqual([0, ["cache-1:good-0"]]);
  }, 3));

it("each version runs, also one that returns after another or after a removal", () =>
  Story.play(async (story) => {
    const versions = ["good-0", "ending-1", "ending-2", "ending-1"];
    for (const version of versions) await story.operator.deploy({ ...ONCE, version, replicas: 2 }, false);
    expect([await runs(story), story.running]).toEqual([versions.flatMap((one) => [one, one]), []]);
    await story.operator.remove("cache");
    expect(story.masters.flatMap(({ disk }) => disk.list(PATHS.tasks))).toEqual([]);
    await story.operator.deploy({ ...ONCE, version: "ending-1" }, false);

    expect(await runs(story)).toHaveLength(9);
  }, 3));

it("an exit counts that happens before the launcher has taken the task over", () =>
  Story.play(async (story) => {
    await story.operator.install(ONCE);
    while (story.judge.tasks.length === 0) await story.world.sleep(0.001);
    story.master.daemon?.pause();
    await story.world.sleep(60);
    story.master.daemon?.kill();

    expect(await runs(story)).toEqual(["ending-0"]);
  }));

it("a server comes back after a stop and after a drain", () =>
  Story.play(async (story) => {
    await story.operator.deploy({ ...SERVER, update: "STOP_FIRST" }, false);
    await story.askAll("stop", { name: "cache" });
    await story.askAll("start", { name: "cache" });
    await story.world.sleep(60);
    await story.operator.replace(story.agentOf("cache-1"));

    expect([(await runs(story)).length, story.running]).toEqual([3, ["cache-1:good-0"]]);
  }));

it("a service without the property starts again", () =>
  Story.play(async (story) => {
    await story.operator.install({ ...ONCE, mayComplete: false });

    expect((await runs(story)).length).toBeGreaterThan(1);
  }));
