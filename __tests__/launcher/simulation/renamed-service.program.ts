/** A deploy removes `web` and adds `front`, in simulated time. */
import { installService } from "../../../client/cluster/provisioners/deploy/tasks";
import { Story } from "./story";
import { type ServiceSpec, serviceUpload } from "./workload";

const WEB: ServiceSpec = {
  name: "web",
  replicas: 1,
  version: "good-0",
  update: "START_FIRST",
  isChecked: true,
};
const owner = { id: "1", stack: "shop" };

async function start(story: Story, changed: Partial<ServiceSpec>): Promise<boolean> {
  const spec = { ...WEB, ...changed };
  story.judge.declare(spec);
  const service = { name: spec.name, owner, upload: { spec: serviceUpload(spec) }, limitSec: 100 };
  return (await story.runProvisioner((launchers) => installService(launchers, service))).hasSucceeded;
}

function remove(story: Story, name: string, ...declared: string[]) {
  story.judge.allowFewer(name, 0);
  return story.runProvisioner((launchers) => launchers.all("remove-task", { name, owner, declared }));
}

async function lastStep(story: Story, id = owner.id): Promise<string[]> {
  await story.runProvisioner((launchers) => launchers.all("end-outgoing", { owner: { ...owner, id } }));
  await story.world.sleep(40);
  return story.running;
}

const renamed = (web: Partial<ServiceSpec>, steps: (story: Story) => Promise<void>) =>
  Story.play(async (story) => {
    await start(story, web);
    await remove(story, "web", "front");
    await steps(story);
  }, 3);

it("the old service runs until the last step of its own stack", () =>
  renamed({}, async (story) => {
    await start(story, { name: "front", version: "good-1" });

    expect(await lastStep(story, "other")).toEqual(["front-1:good-1", "web-1:good-0"]);
    expect(await lastStep(story)).toEqual(["front-1:good-1"]);
  }));

it("it stays if the new one crashes, and the old name takes it back without a restart", () =>
  renamed({}, async (story) => {
    expect(await start(story, { name: "front", version: "crashing-1" })).toBe(false);
    expect(story.running).toContain("web-1:good-0");

    await remove(story, "front", "web");
    await start(story, {});

    expect(await lastStep(story)).toEqual(["web-1:good-0"]);
    expect(story.judge.tasks.filter(({ id }) => id.service === "web")).toHaveLength(1);
  }));

it("it gives way if the new one has no room beside it", () =>
  renamed({ cpus: 12 }, async (story) => {
    expect(story.running).toEqual(["web-1:good-0"]);

    expect(await start(story, { name: "front", version: "good-1", cpus: 12 })).toBe(true);
    expect(story.running).toEqual(["front-1:good-1"]);
  }));

it("it stops at once if it has a volume", () =>
  renamed({ update: "STOP_FIRST", volume: "volume-db" }, async (story) => {
    await story.world.sleep(40);

    expect(story.running).toEqual([]);
  }));

it("a service stops at once if the deploy adds none", () =>
  Story.play(async (story) => {
    for (const name of ["web", "api"]) await start(story, { name });
    await remove(story, "web", "api");
    await story.world.sleep(40);

    expect(story.running).toEqual(["api-1:good-0"]);
  }));
