/** What outlasts the replacement of a master, in simulated time. */
import { PATHS } from "./host-process";
import type { LauncherMachine } from "./launcher-machine";
import { Story } from "./story";
import type { JobSpec, ServiceSpec } from "./workload";

const WEB: ServiceSpec = {
  name: "web",
  replicas: 1,
  version: "good-0",
  update: "STOP_FIRST",
  isChecked: false,
};
const STEP = { ...WEB, mayComplete: true, restart: "if-served" } as const;
const REPORT: JobSpec = { name: "report", tries: 1, isScheduled: true };

const onAll = ({ masters }: Story, command: string, ...args: string[]) =>
  Promise.all(masters.map((master) => master.run(command, args)));

function makeAgentsForget({ cluster }: Story): void {
  for (const agent of cluster.agents) agent.forget(Infinity);
}

/** Replaces the leading master as the command `replace` does, up to its deploy. */
async function replaceLeader(story: Story): Promise<void> {
  const { master: old, masters } = story;
  const other = masters.find((one) => one !== old);
  const last = other === undefined ? await old.request("hand-over", { isLast: true }) : undefined;
  await story.replace(old);
  makeAgentsForget(story);
  const { result = [] } = last ?? (await (other as LauncherMachine).request("hand-over", {}));
  for (const record of result)
    for (const { disk } of masters) disk.put(`${PATHS.handOver}/${record.name}`, JSON.stringify(record));
}

/** Deploys a service, which must succeed, and returns the number of tasks that were ever launched. */
async function launchesAfterDeploy(story: Story, spec: ServiceSpec): Promise<number> {
  const installed = await story.operator.install(spec);
  const waited = await onAll(story, "wait-service", spec.name, "100");
  expect([...installed, ...waited].filter(({ code }) => code !== 0)).toEqual([]);
  await story.world.sleep(100);
  return story.judge.tasks.length;
}

describe.each([1, 3])("after the replacement of one of %i masters", (masters) => {
  it.each(["ending-0", "crashing-0"])(
    "the step %s does not run again, but its next version does",
    (version) =>
      Story.play(async (story) => {
        await story.operator.install({ ...STEP, version });
        await story.world.sleep(60);
        await replaceLeader(story);
        expect(await launchesAfterDeploy(story, { ...STEP, version })).toBe(1);

        await replaceLeader(story);
        expect(await launchesAfterDeploy(story, { ...STEP, version: "ending-1" })).toBe(2);
      }, masters),
  );

  it("a stopped service stays stopped, until the next deploy of it", () =>
    Story.play(async (story) => {
      await story.operator.deploy(WEB, false);
      await story.askAll("stop", { name: "web" });
      await replaceLeader(story);

      expect([await launchesAfterDeploy(story, WEB), story.running]).toEqual([1, []]);
      expect([await launchesAfterDeploy(story, WEB), story.running]).toEqual([2, ["web-1:good-0"]]);
    }, masters));

  it("a service and a job that an operation has stopped still name it, so it can start them", () =>
    Story.play(async (story) => {
      const [cause, generation] = [
        { kind: "restore", person: "ann" } as const,
        story.operator.nextGeneration(),
      ];
      await story.operator.deploy(WEB, false);
      await story.operator.installJob(REPORT, generation);
      for (const name of ["web", "report"]) await story.askAll("stop", { name, cause });
      await replaceLeader(story);
      await launchesAfterDeploy(story, WEB);
      await story.operator.installJob(REPORT, generation);

      for (const { result } of await story.askAll("declarations", {}))
        expect(result?.map(({ stoppedFor }) => stoppedFor)).toEqual([cause, cause]);
      await story.askAll("start", { name: "web", isOfOperation: true });
      await story.world.sleep(100);
      expect(story.running).toEqual(["web-1:good-0"]);
    }, masters));

  it.each([
    [3, 1],
    [1, 3],
  ])("a service that was scaled from %i to %i replicas keeps them, without a restart", (replicas, scaled) =>
    Story.play(async (story) => {
      await story.operator.deploy({ ...WEB, replicas }, false, 100);
      await story.operator.scale("web", scaled);
      await story.world.sleep(100);
      await replaceLeader(story);

      expect(await launchesAfterDeploy(story, { ...WEB, replicas })).toBe(3);
      expect(story.running).toHaveLength(scaled);
    }, masters),
  );

  it("a stopped job stays stopped and keeps its runs, and then makes up for the missed ones", () =>
    Story.play(async (story) => {
      const generation = story.operator.nextGeneration();
      await story.operator.installJob(REPORT, generation);
      await story.world.sleep(200);
      await story.askAll("stop", { name: "report" });
      await story.world.sleep(60);
      const before = story.judge.tasks.map(({ id }) => id.id);
      await replaceLeader(story);
      await story.operator.installJob(REPORT, generation);
      await story.world.sleep(100);
      expect(story.judge.tasks).toHaveLength(before.length);
      for (const { result } of await story.askAll("jobs", {}))
        expect(result).toMatchObject([{ last: { task: before.at(-1) } }]);

      await story.askAll("start", { name: "report" });
      await story.world.sleep(5);
      expect(story.judge.tasks).toHaveLength(before.length + 1);
    }, masters));
});

it("a master that has passed its records on has no run left, and starts none for half an hour", () =>
  Story.play(async (story) => {
    await story.operator.installJob(REPORT);
    while (story.judge.tasks.length === 0) await story.world.sleep(0.01);
    const { result } = await story.master.request("hand-over", { isLast: true });
    await story.world.sleep(1600);
    expect([story.judge.tasks.length, result?.[0]?.job?.runs]).toEqual([
      1,
      expect.stringContaining("TASK_FINISHED"),
    ]);

    await story.world.sleep(260);
    expect(story.judge.tasks.length).toBeGreaterThan(1);
  }));

it("after the loss of the only master, a job waits for its next time", () =>
  Story.play(async (story) => {
    const generation = story.operator.nextGeneration();
    await story.operator.installJob(REPORT, generation);
    await story.world.sleep(200);
    await story.replace(story.master);
    makeAgentsForget(story);
    const before = story.judge.tasks.map(({ id }) => id.generation);
    await story.operator.installJob(REPORT, generation);
    await story.world.sleep(70);

    expect(story.judge.tasks[before.length]?.id.generation).toBeGreaterThan(Math.max(...before));
  }));

it("a master that was lost learns the last run of a job from the others", () =>
  Story.play(async (story) => {
    const [job, generation] = [{ ...REPORT, isScheduled: false }, story.operator.nextGeneration()];
    await story.operator.installJob(job, generation);
    await story.operator.runJob(job.name);
    await story.world.sleep(100);
    const { master } = story;
    await story.replace(master);
    makeAgentsForget(story);
    await story.operator.installJob(job, generation);
    await story.world.sleep(5);

    const { result } = await master.request("jobs", {});
    expect(result).toMatchObject([{ last: { state: "TASK_FINISHED" } }]);
  }, 3));
