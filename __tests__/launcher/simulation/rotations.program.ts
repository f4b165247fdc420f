/** Secrets that AWS rotates, on the model of Mesos that the seeds use. */
import { Story } from "./story";
import type { ServiceSpec } from "./workload";
import { EPOCH } from "./world/world";

const WEB: ServiceSpec = {
  name: "web",
  replicas: 3,
  version: "good-0",
  update: "STOP_FIRST",
  isChecked: true,
  secret: "arn:aws:secretsmanager:eu-west-1:123456789012:secret:rds!db-0a1b-AbCdEf",
};

/** Plays the metadata service and Secrets Manager. The function that it returns rotates all secrets. */
function playAws({ world }: Story): () => void {
  let version = { VersionId: "0", CreatedDate: EPOCH };
  const credentials = { AccessKeyId: "id", SecretAccessKey: "key", Token: "token" };
  world.web = async ({ url }) => {
    if (url.startsWith("https://secretsmanager.")) return { ok: true, text: JSON.stringify(version) };
    return { ok: true, text: url.endsWith("credentials/any") ? JSON.stringify(credentials) : "any" };
  };
  return () => void (version = { VersionId: `${world.time}`, CreatedDate: EPOCH + world.time });
}

/** Watches a service for some minutes. Returns how many of its tasks were started, and the fewest that served at once. */
async function watch({ cluster, world }: Story, name: string): Promise<{ starts: number; fewest: number }> {
  const tasks = () =>
    cluster.agents
      .flatMap(({ executors }) => [...executors.values()].map(({ task }) => task))
      .filter(({ id }) => id.service === name);
  const seen = new Set(tasks());
  const before = seen.size;
  let fewest = Infinity;
  for (let second = 0; second < 400; second++) {
    await world.sleep(1);
    for (const task of tasks()) seen.add(task);
    fewest = Math.min(fewest, tasks().filter(({ serves }) => serves).length);
  }
  return { starts: seen.size - before, fewest };
}

it.each([1, 3])("a rotation restarts each replica once, one at a time (%d masters)", (masters) =>
  Story.play(async (story) => {
    const rotate = playAws(story);
    await story.operator.deploy(WEB, false);
    await story.world.sleep(60);
    expect(await watch(story, "web")).toEqual({ starts: 0, fewest: 3 });
    rotate();

    expect(await watch(story, "web")).toEqual({ starts: 3, fewest: 2 });
    expect(story.running).toHaveLength(3);
  }, masters),
);

it("a launcher that has missed the rotation restarts them too", () =>
  Story.play(async (story) => {
    const rotate = playAws(story);
    await story.operator.deploy(WEB, false);
    await story.world.sleep(60);
    story.master.losePower();
    rotate();

    expect(await watch(story, "web")).toEqual({ starts: 3, fewest: 2 });
  }, 3));

it("a replica that has read the old value restarts, even if it starts only after the launcher's look", () =>
  Story.play(async (story) => {
    const rotate = playAws(story);
    await story.operator.deploy({ ...WEB, replicas: 1, name: "first" }, false);
    await story.world.sleep(60);
    story.world.secretsSec = 50;
    await story.operator.install({ ...WEB, replicas: 1 });
    await story.world.sleep(5);
    story.world.secretsSec = 0.01;
    rotate();
    await story.world.sleep(200);

    expect(story.world.trace.filter((line) => line.includes("launches web-1"))).toHaveLength(2);
    expect(story.running).toContain("web-1:good-0");
  }));

it("a rotation while no service has the secret restarts none that comes later", () =>
  Story.play(async (story) => {
    const rotate = playAws(story);
    await story.operator.deploy({ ...WEB, replicas: 1, name: "first" }, false);
    await story.world.sleep(60);
    await story.operator.remove("first");
    await story.world.sleep(60);
    rotate();
    await story.operator.install(WEB);

    expect((await watch(story, "web")).starts).toBe(3);
  }));

it("a secret of the user's own, and an outage of AWS, restart nothing", () =>
  Story.play(async (story) => {
    const rotate = playAws(story);
    await story.operator.deploy({ ...WEB, name: "own", secret: "payments/api" }, false);
    await story.operator.deploy(WEB, false);
    await story.world.sleep(60);
    const { web } = story.world;
    story.world.web = async () => ({ ok: false, text: "timeout" });
    expect(await watch(story, "web")).toEqual({ starts: 0, fewest: 3 });
    story.world.web = web;
    rotate();

    expect(await watch(story, "own")).toEqual({ starts: 0, fewest: 3 });
  }));
