/** Interruptions and races after which the masters must recover without another command. */
import { sharedFile } from "../../../machines/launcher/completions/shared-file";
import { FORMAT_RESOURCE } from "../../../lib/contracts/format";
import { leadAfterMissing } from "./faults";
import { PATHS } from "./host-process";
import type { Executor } from "./mesos/executor";
import { Story } from "./story";
import { jobUpload, type ServiceSpec, serviceUpload } from "./workload";

const WEB: ServiceSpec = {
  name: "cache",
  replicas: 1,
  version: "good-0",
  update: "START_FIRST",
  isChecked: true,
};

describe("an agent whose drain is interrupted", () => {
  /** Returns a function that tells whether the agent is still closed. */
  async function interrupt(story: Story, command: string): Promise<() => boolean> {
    const { operator, world, cluster } = story;
    await operator.deploy(WEB, false);
    const [{ id, machine }, { master }] = [story.agentOf("cache-1"), story];
    const isClosed = () => cluster.registry.entries.get(id)?.deactivated === true;
    void master.run(command, [machine.address]);
    while (!isClosed()) await world.sleep(0.1);
    await world.sleep(1);
    master.losePower();
    return isClosed;
  }

  it.each(["drain-agent", "relieve-agent"])(
    "gets tasks again, though the master of %s stays away",
    (command) =>
      Story.play(async (story) => {
        const isClosed = await interrupt(story, command);
        await story.world.sleep(100);
        expect(isClosed()).toBe(true);

        await story.world.sleep(100);
        expect([isClosed(), story.judge.lacks(story.cluster)]).toEqual([false, undefined]);
      }, 3),
  );

  it("stays closed on a cluster that others have set up", () =>
    Story.play(async (story) => {
      for (const { disk } of story.masters) disk.remove(PATHS.facts);
      const isClosed = await interrupt(story, "relieve-agent");
      await story.world.sleep(200);

      expect(isClosed()).toBe(true);
    }, 3));
});

describe("a service with a volume", () => {
  const DB: ServiceSpec = { ...WEB, name: "db", update: "STOP_FIRST", volume: "volume-db", cpus: 8 };
  /** Four replicas fill all agents. */
  const LARGE: ServiceSpec = { ...WEB, name: "web", replicas: 4, cpus: 8 };

  it("keeps its room while it is down, though another task has long waited for room", () =>
    Story.play(async (story) => {
      const { operator, world } = story;
      await operator.deploy(DB, false);
      await operator.install(LARGE);
      await world.sleep(30);
      await operator.install({ ...DB, version: "missing-1" });
      await world.sleep(150);
      await operator.deploy(DB, false);

      expect([story.running[0], story.running.length]).toEqual(["db-1:good-0", 4]);
    }));

  const amend = ({ master }: Story, name: string, amendment: object) =>
    master.disk.put(`${PATHS.tasks}/${name}.amendment`, `${JSON.stringify(amendment)}\n`);

  /** Returns whether each task that was ever started serves. */
  async function addRoomElsewhere(
    { operator, world, cluster, judge }: Story,
    other: ServiceSpec,
  ): Promise<boolean[]> {
    const serving = () => judge.tasks.filter(({ id }) => !id.isFill).map(({ serves }) => serves);
    await operator.deploy(other, false);
    await operator.install(DB);
    await world.sleep(30);
    expect(serving()).toEqual([true, true, true, true]);
    cluster.addAgent({ cpus: 8, mem: 8192, [FORMAT_RESOURCE]: 1 });
    await world.sleep(60);
    return serving();
  }

  it("has one task moved aside, once that has room elsewhere", () =>
    Story.play(async (story) => {
      amend(story, "web", { mayMove: true });
      expect(await addRoomElsewhere(story, LARGE)).toHaveLength(6);
      expect(story.judge.lacks(story.cluster)).toBeUndefined();
    }));

  it("leaves a task that does not allow moves where it is", () =>
    Story.play(async (story) => {
      expect(await addRoomElsewhere(story, LARGE)).toEqual([true, true, true, true]);
    }));

  /** Returns the successor of a moving task, as soon as it runs. */
  async function beginMove(story: Story, policy?: object): Promise<Executor> {
    await story.operator.deploy(LARGE, false);
    await story.operator.install(DB);
    amend(story, "web", { mayMove: true, policy });
    amend(story, "db", { policy });
    const { executors } = story.cluster.addAgent({ cpus: 8, mem: 8192, [FORMAT_RESOURCE]: 1 });
    for (;;) {
      const [successor] = executors.values();
      if (successor?.task.hasProcesses) return successor;
      await story.world.sleep(0.1);
    }
  }

  const closedAgents = ({ cluster }: Story) =>
    [...cluster.registry.entries.values()].filter(({ deactivated }) => deactivated);

  it.each([
    [undefined, true],
    [{ mode: "enforce", links: [{ to: "db", protocol: "tcp", port: 5432 }] }, true],
    [{ mode: "enforce", networks: ["shop/default"] }, true],
    [{ mode: "enforce" }, false],
  ])("with the policy %j, ends a task whose successor runs but is not healthy: %s", (policy, ends) =>
    Story.play(async (story) => {
      (await beginMove(story, policy)).hang();
      if (ends) story.judge.allowFewer("web", 0);
      await story.world.sleep(ends ? 120 : 320);

      expect([story.judge.tasks.slice(0, 4).some(({ serves }) => !serves), closedAgents(story)]).toEqual([
        ends,
        [],
      ]);
    }),
  );

  it("leaves a task whose successors crash where it is", () =>
    Story.play(async (story) => {
      const first = await beginMove(story);
      first.hang();
      for (let seconds = 0; seconds < 60; seconds += 1.5) {
        await story.world.sleep(1.5);
        for (const successor of first.task.agent.executors.values()) successor.crash();
      }

      expect([story.judge.tasks.filter(({ serves }) => serves).length, closedAgents(story)]).toEqual([4, []]);
    }));

  it("cancels no drain that has begun during the move", () =>
    Story.play(async (story) => {
      const { operator, cluster, world, master } = story;
      await operator.deploy({ ...LARGE, replicas: 8, cpus: 4 }, false);
      await operator.install({ ...DB, cpus: 4 });
      amend(story, "web", { mayMove: true });
      const { executors } = cluster.addAgent({ cpus: 16, mem: 8192, [FORMAT_RESOURCE]: 1 });
      while (executors.size === 0) await world.sleep(0.1);
      void master.run("relieve-agent", [cluster.agents[0]?.machine.address ?? ""]);
      const second = () => [...executors.values()][1];
      while (!second()?.task.hasProcesses) await world.sleep(0.1);
      second()?.hang();
      await world.sleep(90);

      expect([cluster.agents[0]?.executors.size, closedAgents(story).length]).toEqual([1, 1]);
    }));

  it("leaves a task that stops first where it is", () =>
    Story.play(async (story) => {
      amend(story, "web", { mayMove: true });
      expect(await addRoomElsewhere(story, { ...LARGE, update: "STOP_FIRST" })).toEqual([
        true,
        true,
        true,
        true,
      ]);
    }));
});

describe("a master that has missed a removal", () => {
  it("starts neither the service nor the job when it leads", () =>
    Story.play(async (story) => {
      const { operator, world, judge } = story;
      await operator.deploy(WEB, false);
      await operator.installJob({ name: "report", tries: 1, isScheduled: true });
      let started = 0;
      await leadAfterMissing(story, async () => {
        await world.sleep(30);
        for (const name of ["cache", "report"]) await operator.remove(name);
        started = judge.tasks.length;
      });
      await world.sleep(70);

      expect([judge.tasks.length, story.running]).toEqual([started, []]);
      expect([PATHS.tasks, PATHS.jobs].flatMap((folder) => story.master.disk.list(folder))).toEqual([]);
    }, 3));

  it("ends the service if it has led all the time, and runs it after the next deploy", () =>
    Story.play(async (story) => {
      const { operator, world, master, masters } = story;
      await operator.deploy(WEB, false);
      await Promise.all(
        masters.filter((one) => one !== master).map((one) => one.run("stop-service", ["cache"])),
      );
      await world.sleep(60);
      expect(story.running).toEqual([]);

      await operator.deploy(WEB, false);
      await world.sleep(60);
      expect(story.running).toEqual(["cache-1:good-0"]);
    }, 3));
});

it("masters share the removal of a job only until a repair brings it back", () =>
  Story.play(async ({ operator, world, master }) => {
    const [path, generation] = ["/home/admin/report.json", operator.nextGeneration()];
    const install = () =>
      operator.onAll((one) => {
        one.disk.put(path, JSON.stringify(jobUpload({ name: "report", tries: 1, isScheduled: false })));
        return one.run("install-job", ["report", path, generation]);
      });
    const remove = () => operator.remove("report");
    await operator.deploy(WEB, false);
    for (const step of [install, remove, install, remove]) {
      await step();
      await world.sleep(10);
      expect(master.disk.read(sharedFile(PATHS))?.includes('["report",') ?? false).toBe(step === remove);
    }
  }, 3));

it("two deploys of the same second leave one version on a volume, whichever master leads", () =>
  Story.play(async (story) => {
    const { operator, world, masters, judge } = story;
    const spec: ServiceSpec = { ...WEB, update: "STOP_FIRST", volume: "volume-db" };
    await operator.deploy(spec, false);
    const leader = story.master;
    const generation = (await leader.run("next-generation", ["cache"])).stdout.trim();
    const install = (onLeader: string, onOthers: string) =>
      Promise.all(
        masters.map((one) => {
          const upload = JSON.stringify(
            serviceUpload({ ...spec, version: one === leader ? onLeader : onOthers }),
          );
          return one.run("install-service", ["cache", "-", generation], upload);
        }),
      );
    // By their hashes.
    const [loser, winner] = ["good-2", "good-1"];

    await install(loser, winner);
    const wait = leader.run("wait-service", ["cache", "600"]);
    while (!judge.tasks.some(({ id, version }) => version === loser && !id.isFill)) await world.sleep(0.1);
    await install(winner, loser);
    await world.sleep(60);
    expect([story.running, (await wait).code]).toEqual([[`cache-1:${winner}`], 4]);

    leader.losePower();
    await world.sleep(60);
    expect(story.running).toEqual([`cache-1:${winner}`]);
  }, 3));

it("a job waits for an agent that was lost with the leader, until the next leader gives that agent up", () =>
  Story.play(async (story) => {
    const { operator, world, cluster, judge } = story;
    const runs = () => judge.tasks.filter(({ isRun }) => isRun);
    await operator.installJob({ name: "report", tries: 1, isScheduled: false });
    cluster.agents[0]?.switchOff();
    await story.reboot(story.master);
    await operator.runJob("report");
    await world.sleep(500);
    expect(runs()).toEqual([]);

    await world.sleep(150);
    expect(runs()).toHaveLength(1);
  }));
