/** Scaling by hand and by load, on the model of Mesos that the seeds use. */
import { reserveOf } from "../../../machines/launcher/system/node-host";
import { seedsOr } from "../../support/seeds";
import { HARMLESS } from "./faults";
import { PATHS } from "./host-process";
import { Story } from "./story";
import { REMOVABLE, type ServiceSpec } from "./workload";

const NAME = REMOVABLE;
const FIXED: ServiceSpec = {
  name: NAME,
  replicas: 2,
  version: "good-0",
  update: "START_FIRST",
  isChecked: true,
};
/** From one to six replicas, each with half a CPU in use. */
const BY_LOAD: ServiceSpec = { ...FIXED, replicas: 6, autoscaling: "1,50,0,20,40" };

const replicas = (count: number, version = "good-0") =>
  Array.from({ length: count }, (_, index) => `${NAME}-${index + 1}:${version}`);

async function scale({ operator, master, world }: Story, count: number): Promise<void> {
  await operator.scale(NAME, count);
  expect((await master.run("wait-service", [NAME, "60"])).code).toBe(0);
  await world.sleep(15);
}

async function deploy({ operator, world }: Story, spec: ServiceSpec): Promise<void> {
  await operator.deploy(spec, false);
  await world.sleep(30);
}

test.each([
  ["scales up further", (story: Story) => story.operator.scale(NAME, 4), { outcome: "running" }],
  [
    "deploys another version",
    (story: Story) => story.operator.install({ ...FIXED, version: "good-1" }),
    { outcome: "unfinished", reason: expect.stringContaining("a deploy has replaced this version") },
  ],
])("a wait ends soon if a colleague %s meanwhile", (_, change, result) =>
  Story.play(async (story) => {
    const { operator, master, world } = story;
    await deploy(story, FIXED);
    await operator.scale(NAME, 3);
    const [began, wait] = [world.time, master.request("await-service", { name: NAME, limitSec: 900 })];
    await world.sleep(0.3);
    await change(story);

    expect((await wait).result).toMatchObject(result);
    expect(world.time - began).toBeLessThan(120);
  }),
);

test("on a full disk, only files of the reserve are needed to scale down and to stop, also over a reboot", () =>
  Story.play(async (story) => {
    await deploy(story, FIXED);
    const { disk } = story.master;
    const write = disk.write.bind(disk);
    disk.write = (path, text, mode) => {
      if (path.startsWith("/run") || reserveOf(PATHS).vital.test(path.replace(/\.\d+\.new$/, "")))
        return write(path, text, mode);
      throw new Error(`ENOSPC: ${path}`);
    };

    await scale(story, 1);
    expect(story.running).toEqual(replicas(1));
    await story.askAll("stop", { name: NAME });
    await story.reboot(story.master);
    expect(story.running).toEqual([]);
  }));

test("scaling by hand restarts nothing, also when the code takes the number over on a new master", () =>
  Story.play(async (story) => {
    await deploy(story, FIXED);
    await scale(story, 4);
    await scale(story, 3);
    const { disk, daemon } = story.master;
    for (const file of disk.list(PATHS.tasks)) disk.remove(`${PATHS.tasks}/${file}`);
    daemon?.kill();
    await deploy(story, { ...FIXED, replicas: 3 });

    expect([story.running, story.judge.tasks.length]).toEqual([replicas(3), 4]);
  }, 3));

test.each([0, 4])("a deploy returns from %d replicas to the number in the code", (count) =>
  Story.play(async (story) => {
    await deploy(story, FIXED);
    await scale(story, count);
    expect(story.running).toEqual(replicas(count));
    await deploy(story, FIXED);

    expect(story.running).toEqual(replicas(2));
  }, 3),
);

test("start brings back a service that was scaled to 0", () =>
  Story.play(async (story) => {
    await deploy(story, FIXED);
    await scale(story, 0);
    await story.master.request("start", { name: NAME });
    await story.world.sleep(30);

    expect(story.running).toEqual(replicas(2));
  }));

test.each([1, 4])(
  "a master that has missed a scale to %d learns it, and all keep it without power",
  (count) =>
    Story.play(async (story) => {
      await deploy(story, FIXED);
      const away = story.masters.find((one) => one !== story.master);
      away?.losePower();
      await scale(story, count);
      for (const master of story.masters) master.losePower();
      story.judge.expectsCalm = true;
      for (const master of story.masters) master.boot();
      await story.world.sleep(90);

      expect(story.running).toEqual(replicas(count));
      expect(JSON.parse((await away?.run("status", []))?.stdout ?? "")).toHaveLength(count);
    }, 3),
);

test("an update keeps the number that the load has set, also if it fails", () =>
  Story.play(async (story) => {
    story.cluster.load = 1.4;
    await deploy(story, BY_LOAD);
    await story.world.sleep(200);
    await deploy(story, { ...BY_LOAD, version: "good-1" });
    expect([story.running, story.judge.tasks.length]).toEqual([replicas(3, "good-1"), 6]);
    await deploy(story, { ...BY_LOAD, version: "missing-2" });
    expect(story.running).toEqual(replicas(3, "good-1"));
    story.cluster.load = 1.9;
    await story.world.sleep(120);

    expect(story.running).toEqual(replicas(4, "good-1"));
    expect(story.world.trace.join("\n")).toMatch(
      /scaled from 3 to 4 replicas: for 20 s, the average replica had at least/,
    );
  }, 3));

test.each(seedsOr([1, 2]))(
  "seed %d: the number follows the load and never turns back, while masters fail",
  (seed) =>
    Story.play(
      async (story) => {
        const { world, cluster, masters, operator, judge } = story;
        const scene = {
          world,
          cluster,
          masters,
          operator,
          workload: { services: [], jobs: [] },
          busy: new Set(),
        };
        const underLoad = async (load: number): Promise<void> => {
          cluster.load = load;
          for (let faults = 0; faults < 4; faults++) {
            await world.sleep(world.random.between(20, 80));
            await world.random.pick(Object.values(HARMLESS))(scene);
          }
          await world.sleep(300);
        };
        await deploy(story, BY_LOAD);
        await underLoad(2.4);
        expect(story.running).toEqual(replicas(5));
        expect(world.trace.join("\n")).not.toMatch(/fewer replicas now/);
        const started = judge.tasks.length;
        await underLoad(0.7);

        expect([story.running, judge.tasks.length]).toEqual([replicas(2), started]);
      },
      3,
      seed,
    ),
);
