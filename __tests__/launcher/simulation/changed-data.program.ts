/** A new image changes the data in a volume, and crashes. Three masters, in simulated time. */
import { installService } from "../../../client/cluster/provisioners/deploy/tasks";
import type { StepRun } from "../support/launchers";
import { Story } from "./story";
import { type ServiceSpec, serviceUpload } from "./workload";

const MIGRATES = "crashing-1-migrates";

function deploy(story: Story, version: string, more: Partial<ServiceSpec> = {}): Promise<StepRun> {
  const spec: ServiceSpec = {
    name: "db",
    replicas: 1,
    version,
    update: "STOP_FIRST",
    isChecked: true,
    volume: "volume-db",
    ...more,
  };
  story.judge.declare(spec);
  const service = { name: "db", upload: { spec: serviceUpload(spec) }, limitSec: 200 };
  return story.runProvisioner((launchers) => installService(launchers, service));
}

const play = (steps: (story: Story) => Promise<void>) =>
  Story.play(async (story) => {
    expect((await deploy(story, "good-0")).hasSucceeded).toBe(true);
    await story.world.sleep(20);
    await steps(story);
  }, 3);

it("the old version stays down, also under another leader, until a restore", () =>
  play(async (story) => {
    const agent = story.agentOf("db-1");

    const { hasSucceeded, events } = await deploy(story, MIGRATES);
    await story.reboot(story.master);
    await story.world.sleep(900);

    expect([hasSucceeded, story.running]).toEqual([false, []]);
    expect(events.map(({ aftermath }) => aftermath).join()).toMatch(
      /fix the new version.*cdktf-mesos restore/,
    );
    agent.marks.clear();
    await story.world.sleep(400);
    expect(story.running).toEqual(["db-1:good-0"]);
  }));

it.each(["good-2", "good-0"])("a deploy of %s then starts it", (version) =>
  play(async (story) => {
    await deploy(story, MIGRATES);

    expect((await deploy(story, version)).hasSucceeded).toBe(true);
    expect(story.running).toEqual([`db-1:${version}`]);
  }),
);

it("the old version can be rolled back to again, once the user has deployed it", () =>
  play(async (story) => {
    for (const version of [MIGRATES, "good-0", "crashing-2"]) await deploy(story, version);

    expect(story.running).toEqual(["db-1:good-0"]);
  }));

it("a further version that crashes does not bring the old one back", () =>
  play(async (story) => {
    await deploy(story, MIGRATES);

    await deploy(story, "crashing-2");
    await story.world.sleep(400);

    expect(story.running).not.toContain("db-1:good-0");
  }));

it.each([
  ["has changed nothing", "crashing-1", {}],
  ["allows it", MIGRATES, { rollsBackOnChangedData: true }],
] as const)("it rolls back if the new version %s", (_, version, more) =>
  play(async (story) => {
    expect((await deploy(story, version, more)).hasSucceeded).toBe(false);

    expect(story.running).toEqual(["db-1:good-0"]);
  }),
);
