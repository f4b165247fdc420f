import { generationAt } from "../../../machines/protocol/generation";
import type { Signature } from "../../../lib/contracts/release-format";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import { pinToken } from "../../../machines/protocol/pin-format";
import { liveAt, mergedHistory } from "../../../machines/protocol/release-history";
import {
  MOST_CHARACTERS,
  MOST_RELEASES,
  readHistory,
} from "../../../machines/launcher/releases/history-file";
import { readJobDefinition } from "../../../machines/launcher/jobs/job-files";
import { readDefinition, readService } from "../../../machines/launcher/model/declared";
import { isSameWork } from "../../../machines/launcher/model/moves";
import { commitOf, deployOf } from "../../support/commits";
import { Master } from "../services/master";
import { jobSettings, specOf } from "../support/mesos-state";

const imageOf = (digit: number): string => `cdktf-mesos.local/app:${`${digit}`.repeat(16)}`;
const DIGEST = `sha256:${"d".repeat(64)}`;

let master: Master;
beforeEach(() => (master = new Master()));

/** Lets ten seconds pass. */
async function nextGeneration(): Promise<number> {
  await master.clock.until(master.clock.sleep(10));
  return generationAt(master.clock.now());
}

async function install(
  name: string,
  image: string,
  by: Signature,
  more: Partial<TaskSpec> = {},
): Promise<void> {
  const upload = { spec: { ...specOf({ name, image }), replicas: 1, ...more } };
  await master.request("install-service", { name, upload, generation: await nextGeneration(), by });
}

/** A complete deploy of `web`, `worker` and `db`, which installs only some of them. */
async function deploy(digit: number, images: Record<string, string>): Promise<void> {
  const by = deployOf(digit);
  for (const [name, image] of Object.entries(images)) await install(name, image, by);
  await nextGeneration();
  await master.request("record-release", {
    by,
    declared: [{ commit: by.commit, names: ["web", "worker", "db"] }],
  });
}

async function rollBack(name: string, image: string): Promise<void> {
  const generation = await nextGeneration();
  await master.request("set-image", {
    name,
    image,
    generation,
    by: { id: `${generation}`, person: "b@example.com" },
  });
}

/** The first digit of each service's commit, as `status` reports it. */
async function commits(): Promise<Record<string, string | undefined>> {
  const { result } = await master.request("status", {});
  return Object.fromEntries(result.map(({ service, release }) => [service, release?.commit?.id[0]]));
}

const FIRST = { web: imageOf(1), worker: imageOf(1), db: "postgres:17" };

it("records a deploy once, with its person, its commit and the digests of its images", async () => {
  const manifest = JSON.stringify({ config: { digest: DIGEST } });
  master.files.put(`${master.paths.root}/images/manifests/app:${"1".repeat(16)}`, manifest);
  await deploy(1, { web: imageOf(1), db: `postgres@${DIGEST}` });
  await install("db", `postgres@${DIGEST}`, deployOf(1));

  expect(readHistory(master).releases).toMatchObject([
    { ...deployOf(1), action: "deploy", tasks: ["web", "db"].map((name) => ({ name, digest: DIGEST })) },
  ]);
});

it("gives the services that a complete deploy leaves alone its commit, but a partial deploy does not", async () => {
  await deploy(1, FIRST);
  await deploy(2, { web: imageOf(2) });
  expect(await commits()).toEqual({ web: "2", worker: "2", db: "2" });

  await install("worker", imageOf(3), deployOf(3));
  expect(await commits()).toEqual({ web: "2", worker: "3", db: "2" });
});

it("names the commit of the image after a rollback, until that ends", async () => {
  await deploy(1, FIRST);
  await deploy(2, { db: "postgres:18" });
  await deploy(3, { web: imageOf(3), worker: imageOf(3) });
  await rollBack("web", imageOf(1));
  expect(await commits()).toEqual({ web: "2", worker: "3", db: "3" });

  await deploy(4, { db: "postgres:19" });
  expect(await commits()).toEqual({ web: "2", worker: "4", db: "4" });

  await rollBack("web", imageOf(3));
  expect(await commits()).toMatchObject({ web: "3" });
  await deploy(5, {});
  expect(await commits()).toMatchObject({ web: "5" });
});

it("names no commit for a version that it has not recorded", async () => {
  await deploy(1, FIRST);
  await master.deploy(`${await nextGeneration()}`, JSON.stringify(specOf({ image: imageOf(2) })));

  expect(await commits()).toEqual({ web: undefined, worker: "1", db: "1" });
});

it("knows what ran at any time, also of a service that is gone, and a restart changes none of it", async () => {
  await deploy(1, { web: imageOf(1), db: "postgres:17" });
  const before = master.clock.now();
  await install("web", imageOf(2), deployOf(2, { person: "b@example.com" }));
  await master.request("record-change", {
    by: { id: "r", person: "c@example.com" },
    action: "restart",
    names: ["web"],
  });
  await master.request("remove-task", { name: "db", owner: { id: "1", stack: "shop" }, by: deployOf(3) });
  const people = (time?: number) =>
    [...liveAt(readHistory(master), time).values()].map((one) => `${one.name} ${one.person}`);

  expect([people(0), people(before), people()]).toEqual([
    [],
    ["web a@example.com", "db a@example.com"],
    ["web b@example.com"],
  ]);
  expect((await master.request("events", {})).events.flat()).toMatchObject([
    { kind: "deployed", service: "web", commit: "1111111" },
    { kind: "deployed", service: "db" },
    { kind: "deployed", service: "web", person: "b@example.com" },
    { kind: "changed", service: "web", person: "c@example.com", reason: "restart", commit: "2222222" },
    { kind: "removed", service: "db" },
  ]);
});

it("sends each new event once to a client that follows", async () => {
  await deploy(1, { web: imageOf(1) });
  master.clock.after(
    3,
    () => void master.request("record-change", { by: { id: "s" }, action: "stop", names: ["web"] }),
  );

  const { events } = await master.request("events", { follow: true }, { openSec: 10 });
  expect(events.flat().map(({ kind }) => kind)).toEqual(["deployed", "changed"]);
});

it("installs a service although the record cannot be written, and starts anew after damage", async () => {
  const write = master.files.write.bind(master.files);
  const full = jest.spyOn(master.files, "write").mockImplementation((path, ...rest) => {
    if (path.includes("/releases/")) throw new Error("no space left");
    write(path, ...rest);
  });
  await install("web", imageOf(1), deployOf(1));
  full.mockRestore();
  master.files.put(`${master.paths.root}/releases/history.json`, '{"base":[');
  await deploy(2, {});

  expect(await commits()).toEqual({ web: "2" });
});

describe("the variable CDKTF_MESOS_COMMIT", () => {
  const definitions = (name: string) =>
    readService(master, name).wanted.map(({ id }) => readDefinition(master, id));
  const reported = (all = definitions("web")) =>
    all.map(
      (one) => one?.command.environment?.variables.find(({ name }) => name === "CDKTF_MESOS_COMMIT")?.value,
    );
  const [ONE, TWO, THREE] = [1, 2, 3].map((digit) => commitOf(digit).id);

  it.each([
    [commitOf(1), ONE],
    [commitOf(1, { isDirty: true }), `${ONE}-dirty`],
    [undefined, undefined],
  ])("has the commit %j", async (commit, value) => {
    await install("web", imageOf(1), deployOf(1, { commit }));

    expect(reported()).toEqual([value]);
  });

  it("stays with a version that a new commit does not change, also in a new replica", async () => {
    await deploy(1, FIRST);
    const before = definitions("web");
    await deploy(2, {});
    await install("web", imageOf(1), deployOf(3), { replicas: 2 });

    expect(definitions("web")[0]).toEqual(before[0]);
    expect(reported()).toEqual([ONE, ONE]);
  });

  it("is the same on a new master", async () => {
    await deploy(1, FIRST);
    await deploy(2, {});
    const history = readHistory(master);
    const { clock } = master;
    master = new Master();
    await master.clock.until(master.clock.sleep(clock.now() - master.clock.now()));
    await master.request("add-releases", { history });
    await deploy(3, FIRST);

    expect(reported()).toEqual([ONE]);
  });

  it("follows a rollback, its end, and a deploy that reverts", async () => {
    await deploy(1, FIRST);
    await deploy(2, {});
    await deploy(3, { web: imageOf(3) });
    await rollBack("web", imageOf(1));
    expect(reported()).toEqual([ONE]);

    await rollBack("web", imageOf(3));
    expect(reported()).toEqual([THREE]);
    await deploy(4, { web: imageOf(1) });
    expect(reported()).toEqual([commitOf(4).id]);
  });

  it("names the commit of the image if the settings have changed since, and none for an unknown image", async () => {
    await deploy(1, FIRST);
    await install("web", imageOf(2), deployOf(2), { environment: { NEW: "1" } });
    await rollBack("web", imageOf(1));
    expect(reported()).toEqual([ONE]);

    await rollBack("web", imageOf(9));
    expect(reported()).toEqual([undefined]);
  });

  it("follows the digest of a tag", async () => {
    const spec = { ...specOf({ image: "me/web:latest" }), replicas: 1 };
    const digests = ["a", "b"].map((digit) => `sha256:${digit.repeat(64)}`);
    for (const [index, digest] of digests.entries()) {
      const pulls = [pinToken({ tag: "me/web:latest", digest, isPulled: true })];
      const [generation, by] = [await nextGeneration(), deployOf(index + 1)];
      await master.request("install-service", { name: "web", upload: { spec }, generation, by, pulls });
    }
    expect(reported()).toEqual([TWO]);

    await rollBack("web", `me/web:latest@${digests[0]}`);
    expect(reported()).toEqual([ONE]);
  });

  it("reaches a job, and does not count as other work that it must repeat", async () => {
    const installJob = async (digit: number, image: string) => {
      const spec = specOf({ name: "report", image, job: jobSettings("1 100 60 UTC") });
      const generation = await nextGeneration();
      await master.request("install-job", {
        name: "report",
        upload: { spec },
        generation,
        by: deployOf(digit),
      });
      return readJobDefinition(master, "report");
    };
    const [first, second] = [await installJob(1, imageOf(1)), await installJob(2, imageOf(1))];
    expect([reported([first, second]), isSameWork(first, second)]).toEqual([[ONE, TWO], true]);

    await installJob(3, imageOf(3));
    await rollBack("report", imageOf(1));
    expect(reported([readJobDefinition(master, "report")])).toEqual([TWO]);
  });
});

describe("a full history", () => {
  const restarts = (count: number, detail: string) =>
    Array.from({ length: count }, (_, index) => {
      return {
        id: `r${index}`,
        time: master.clock.now() + 1 + index / 1000,
        action: "restart",
        detail,
        tasks: [],
      };
    });

  it.each([
    ["many releases", MOST_RELEASES, ""],
    ["large releases", 30, "x".repeat(MOST_CHARACTERS / 20)],
  ])("of %s drops the oldest, and still knows the versions that they have left", async (_, count, detail) => {
    await deploy(1, FIRST);
    const old = readHistory(master);
    await master.request("add-releases", { history: { ...old, releases: restarts(count, detail) } });
    await install("web", imageOf(2), deployOf(2));
    const history = readHistory(master);

    expect(history.releases.length).toBeLessThanOrEqual(MOST_RELEASES);
    expect(JSON.stringify(history.releases).length).toBeLessThan(1.01 * MOST_CHARACTERS);
    expect(history.releases.map(({ id }) => id)).not.toContain("deploy-1");
    expect(await commits()).toEqual({ web: "2", worker: "1", db: "1" });
    expect(liveAt(history, history.since).get("web")?.commit).toEqual(commitOf(1));
    // A master that was away has dropped nothing.
    expect(mergedHistory([old, history])).toEqual(history);
  });

  it("keeps the ancestors of live commits, and of only a few others", async () => {
    const signed = (id: string) =>
      deployOf(1, { id, commit: commitOf(1, { id }), ancestries: [{ id, ancestors: [], isShallow: false }] });
    await install("db", "postgres:17", signed("first"));
    for (let index = 0; index < 30; index++) await install("web", imageOf(1), signed(`c${index}`));
    const ids = readHistory(master).ancestries.map(({ id }) => id);

    expect([ids.length, ids[0], ids.at(-1)]).toEqual([21, "first", "c29"]);
  });
});
