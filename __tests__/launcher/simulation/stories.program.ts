/** Single sequences of faults, on the model of Mesos that the seeds use. */
import { leadAfterMissing } from "./faults";
import type { Agent } from "./mesos/agent";
import { Story } from "./story";
import { type ServiceSpec, SHARED } from "./workload";

const WEB: ServiceSpec = {
  name: "cache",
  replicas: 1,
  version: "good-0",
  update: "STOP_FIRST",
  isChecked: false,
};

describe.each<[string, number, (story: Story) => unknown]>([
  ["the leader changes", 5, ({ cluster }) => cluster.elected?.process.kill()],
  ["it is given up, and 50 other frameworks end", 100, ({ cluster }) => cluster.elected?.forget()],
  ["50 other frameworks end", 0, ({ cluster }) => cluster.elected?.forget()],
])("an agent is away while %s", (_, awaySec, forget) => {
  /** Leaves the agent of a replica out of a change. Its tasks keep running. */
  async function missChange(story: Story, replica: string, change: () => Promise<unknown>): Promise<void> {
    const agent = story.agentOf(replica);
    agent.restart(1e9);
    await story.world.sleep(awaySec);
    await change();
    forget(story);
    await story.world.sleep(20);
    expect(story.running).toContain(`${replica}:good-0`);
    agent.downUntil = 0;
    await story.world.sleep(120);
  }

  it("and brings back no removed service", () =>
    Story.play(async (story) => {
      await story.operator.deploy(WEB, false);
      await missChange(story, "cache-1", () => story.operator.remove("cache"));

      expect(story.running).toEqual([]);
    }));

  it("and brings back no stopped service", () =>
    Story.play(async (story) => {
      await story.operator.deploy(WEB, false);
      await missChange(story, "cache-1", () => story.master.request("stop", { name: "cache" }));

      expect(story.running).toEqual([]);
    }));

  it("and brings back no replica that was scaled away", () =>
    Story.play(async (story) => {
      await story.operator.deploy({ ...WEB, replicas: 2 }, false);
      await missChange(story, "cache-2", () => story.operator.install(WEB));

      expect(story.running).toEqual(["cache-1:good-0"]);
    }));

  it("and brings back no run of a removed job", () =>
    Story.play(async (story) => {
      await story.operator.installJob({ name: "migrate", tries: 1, isScheduled: false });
      await story.operator.runJob("migrate");
      while (story.running.length === 0) await story.world.sleep(0.01);
      for (const executor of story.agentOf("migrate-1").executors.values()) executor.hang();
      await story.world.sleep(5);
      await missChange(story, "migrate-1", () => story.operator.remove("migrate"));

      expect(story.running).toEqual([]);
    }));
});

it("a failed update that takes a shared volume away goes back beside the other task", () =>
  Story.play(async ({ operator, world, cluster, judge }) => {
    const [cache, store] = [
      { ...WEB, volume: SHARED },
      { ...WEB, name: "store", volume: SHARED },
    ];
    await operator.amend([cache, store]);
    for (const spec of [cache, store]) await operator.deploy(spec, false);
    await world.sleep(60);
    const bad = { ...WEB, version: "missing-1" };
    await operator.amend([bad, store]);
    await operator.deploy(bad, false);
    judge.declare(cache);
    await world.sleep(120);

    expect(judge.lacks(cluster)).toBeUndefined();
  }));

it("a run that is lost on the way to its agent does not use up the job's only try", () =>
  Story.play(async ({ operator, world, judge }) => {
    await operator.installJob({ name: "migrate", tries: 1, isScheduled: false });
    const asked = operator.runJob("migrate");
    while (judge.tasks.length === 0) await world.sleep(0.0004);
    judge.tasks[0]?.agent.restart(0);
    await asked;
    await world.sleep(120);

    expect(judge.tasks.map(({ hasBegun }) => hasBegun)).toEqual([false, true]);
  }));

it("tears down the framework of a removed service whose task has ended before any launcher took it over", () =>
  Story.play(async ({ operator, world, cluster, judge }) => {
    const installed = operator.install({ ...WEB, version: "missing-0" });
    const busy = () => cluster.agents.find(({ executors }) => executors.size > 0);
    while (busy() === undefined) await world.sleep(0.001);
    const agent = busy() as Agent;
    agent.restart(1e9);
    await installed;
    await operator.remove(WEB.name);
    cluster.elected?.process.kill();
    await world.sleep(60);
    agent.downUntil = 0;
    while (!cluster.isWhole) await world.sleep(0.001);
    expect(cluster.elected?.state.frameworks).toMatchObject([{ tasks: [{ state: "TASK_FAILED" }] }]);
    expect(cluster.elected?.state.frameworks[0]?.info.failoverSec).toBeUndefined();
    await world.sleep(60);

    expect(judge.lacks(cluster)).toBeUndefined();
  }));

it("keeps a task whose only master restarts before the launcher has taken it over", () =>
  Story.play(async ({ operator, world, cluster, judge, master }) => {
    const installed = operator.install(WEB);
    while (judge.tasks.length === 0) await world.sleep(0.0004);
    cluster.elected?.process.kill();
    await installed;
    await world.sleep(5);
    expect(judge.tasks).toMatchObject([{ serves: true, wasHeld: false }]);
    // A mesos-execute that still ran would reach the new leader first, then the launcher, and then the agent.
    judge.tasks[0]?.agent.restart(30);
    master.daemon?.pause();
    await world.sleep(10);
    master.daemon?.resume();
    await world.sleep(120);

    expect(judge.tasks.map(({ serves }) => serves)).toEqual([true]);
    expect(judge.lacks(cluster)).toBeUndefined();
  }));

it.each<[string, ServiceSpec, string[]]>([
  ["restarts a replica", { ...WEB, update: "START_FIRST", isChecked: true }, ["cache-1:good-0"]],
  ["keeps its old version off a volume", { ...WEB, volume: "volume-db" }, []],
])(
  "a leader that has missed an update %s, and the next leader starts the new version",
  (_, spec, restarted) =>
    Story.play(async (story) => {
      const { operator, world, cluster, judge } = story;
      await operator.deploy(spec, false);
      await leadAfterMissing(story, () => operator.deploy({ ...spec, version: "good-1" }, false, 200));
      const executors = [...story.agentOf("cache-1").executors.values()];
      judge.expectsCalm = true;
      if (spec.isChecked) for (const executor of executors) executor.falter(8);
      await world.sleep(30);
      expect((await story.master.request("start", { name: "cache" })).code).toBe(1);
      expect((await story.master.request("restart-replica", { replica: "cache-1" })).code).toBe(1);
      expect((await story.master.request("check-scale", { numbers: { cache: 1 } })).code).toBe(1);
      expect(story.running).toEqual(["cache-1:good-1"]);

      judge.expectsCalm = false;
      for (const executor of executors) executor.crash();
      await world.sleep(60);
      expect(story.running).toEqual(restarted);

      story.master.losePower();
      await world.sleep(120);
      expect(judge.lacks(cluster)).toBeUndefined();
    }, 3),
);
