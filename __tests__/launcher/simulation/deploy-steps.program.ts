/** The step that starts a service, against three masters in simulated time. */
import { type ServiceStart, installService } from "../../../client/cluster/provisioners/deploy/tasks";
import type { StepRun } from "../support/launchers";
import { PATHS } from "./host-process";
import type { LauncherMachine } from "./launcher-machine";
import { Story } from "./story";
import { type ServiceSpec, serviceUpload } from "./workload";

const WEB: ServiceSpec = {
  name: "web",
  replicas: 1,
  version: "good-0",
  update: "STOP_FIRST",
  isChecked: true,
};

function deploy(
  story: Story,
  changed: Partial<ServiceSpec> = {},
  more: Partial<ServiceStart> = {},
): Promise<StepRun> {
  const spec = { ...WEB, ...changed };
  story.judge.declare(spec);
  const service = { name: "web", upload: { spec: serviceUpload(spec) }, limitSec: 100, ...more };
  return story.runProvisioner((launchers) => installService(launchers, service));
}

/** The versions that the masters want. */
function wanted({ masters }: Story): (string | undefined)[] {
  return masters.map(({ disk }) => {
    const task = disk.read(`${PATHS.tasks}/web-1.wanted`)?.split(" ")[0];
    return /web:([a-z]+-\d)/.exec(disk.read(`${PATHS.tasks}/${task}.json`) ?? "")?.[1];
  });
}

const follower = (story: Story) => story.masters.find((one) => one !== story.master) as LauncherMachine;
const everywhere = (version: string) => [version, version, version];
const play = (steps: (story: Story) => Promise<void>) =>
  Story.play(async (story) => {
    expect((await deploy(story)).hasSucceeded).toBe(true);
    await story.world.sleep(20);
    await steps(story);
  }, 3);

it.each(["START_FIRST", "STOP_FIRST"] as const)(
  "all masters follow the leader's rollback of an update with %s",
  (update) =>
    play(async (story) => {
      const { hasSucceeded, events } = await deploy(story, { version: "crashing-1", update });

      expect([hasSucceeded, story.running, wanted(story)]).toEqual([
        false,
        ["web-1:good-0"],
        everywhere("good-0"),
      ]);
      expect(events.find(({ failure }) => failure)?.failure).toMatchObject({
        service: "web",
        details: expect.arrayContaining([expect.stringMatching(/^last attempt: TASK_FAILED/)]),
      });
      expect(events.at(-1)?.aftermath).toContain("the previous version runs");
    }),
);

it("the leader rolls back at the time limit without the step", () =>
  play(async (story) => {
    await story.operator.install({ ...WEB, version: "unhealthy-1" }, undefined, ["--limit=100"]);
    await story.world.sleep(90);
    expect(wanted(story)).toEqual(everywhere("unhealthy-1"));

    await story.world.sleep(30);
    expect(wanted(story)).toContain("good-0");
  }));

it("a step that asks only after that rollback learns of it", () =>
  play(async (story) => {
    const generation = story.operator.nextGeneration();
    await story.operator.install({ ...WEB, version: "crashing-1" }, generation, ["--limit=45"]);
    await story.world.sleep(200);

    const result = await story.master.on("leader", "await-update", {
      name: "web",
      limitSec: 45,
      generation: Number(generation),
    });

    expect(result).toMatchObject({
      outcome: "failed",
      verdict: { kind: "returns", version: expect.anything() },
    });
  }));

it("the wait goes on with another master if the leader reboots, and that one gets the rollback too", () =>
  play(async (story) => {
    const rebooting = story.world.sleep(20).then(() => story.reboot(story.master));
    const [{ hasSucceeded }] = await Promise.all([deploy(story, { version: "unhealthy-1" }), rebooting]);

    expect([hasSucceeded, story.running, wanted(story)]).toEqual([
      false,
      ["web-1:good-0"],
      everywhere("good-0"),
    ]);
  }));

it("a leader that has lost the previous version gets it from another master", () =>
  play(async (story) => {
    const lose = (): void =>
      ["previous", "update"].forEach((kind) => story.master.disk.remove(`${PATHS.tasks}/web.${kind}`));
    await Promise.all([deploy(story, { version: "unhealthy-1" }), story.world.sleep(20).then(lose)]);

    expect([story.running, wanted(story)]).toEqual([["web-1:good-0"], everywhere("good-0")]);
  }));

it("the step waits for a master that reboots, and says so once", () =>
  play(async (story) => {
    const [, { hasSucceeded, events }] = await Promise.all([
      story.reboot(follower(story)),
      deploy(story, { version: "good-1" }),
    ]);

    expect([hasSucceeded, wanted(story)]).toEqual([true, everywhere("good-1")]);
    expect(events.filter(({ isOfConnection }) => isOfConnection)).toHaveLength(1);
  }));

it("nothing changes if a master stays away", () =>
  play(async (story) => {
    follower(story).losePower();

    expect([(await deploy(story, { version: "good-1" })).hasSucceeded, wanted(story)]).toEqual([
      false,
      everywhere("good-0"),
    ]);
  }));

it("with --no-start, the step neither starts the service nor waits", () =>
  Story.play(async (story) => {
    expect((await deploy(story, {}, { staysStopped: true })).hasSucceeded).toBe(true);
    await story.world.sleep(60);

    expect([story.running, wanted(story)]).toEqual([[], everywhere("good-0")]);
  }, 3));

describe("a version with new uploads", () => {
  const BROKEN = { version: "crashing-1", uploads: "2" };

  it("returns only after the step has undone them", () =>
    play(async (story) => {
      let before: unknown;
      const undo = () => story.world.sleep(20).then(() => void (before = wanted(story)));
      await deploy(story, BROKEN, { uploads: { ensure: async () => undefined, undo } });

      expect([before, wanted(story)]).toEqual([everywhere("crashing-1"), everywhere("good-0")]);
    }));

  it("returns without that if the step is killed meanwhile", () =>
    play(async (story) => {
      await new Promise<void>((killed) => {
        const undo = () => new Promise<void>(() => killed());
        void deploy(story, BROKEN, { uploads: { ensure: async () => undefined, undo } });
      });
      await story.world.sleep(120);

      expect([story.running, wanted(story)]).toEqual([["web-1:good-0"], everywhere("good-0")]);
    }));
});
