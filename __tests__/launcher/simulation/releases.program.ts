/** The history of releases during failed updates, elections and replacements, in simulated time. */
import { recordReleaseOnMasters } from "../../../client/cluster/provisioners/deploy/release";
import { endUpdate, installService } from "../../../client/cluster/provisioners/deploy/tasks";
import type { History } from "../../../lib/contracts/release-format";
import { liveAt, mergedHistory, servingAt } from "../../../machines/protocol/release-history";
import { commitOf, deployOf } from "../../support/commits";
import { PATHS } from "./host-process";
import type { LauncherMachine } from "./launcher-machine";
import { Story } from "./story";
import { type ServiceSpec, serviceUpload } from "./workload";

jest.mock("../../../client/cluster/ssh/run-sharing");

/** Runs the steps of a deploy for some services of an application, one after another. */
async function deploy(
  story: Story,
  digit: number,
  versions: Record<string, string>,
  names = Object.keys(versions),
) {
  const [by, application] = [
    deployOf(digit),
    { name: "shop", deploy: `${digit}`, versions, awaited: [], started: [] },
  ];
  for (const name of names) {
    const spec: ServiceSpec = {
      name,
      version: versions[name] ?? "",
      replicas: 1,
      update: "START_FIRST",
      isChecked: true,
    };
    story.judge.declare(spec);
    const service = { name, upload: { spec: serviceUpload(spec) }, limitSec: 45, application, by };
    if (!(await story.runProvisioner((launchers) => installService(launchers, service))).hasSucceeded)
      return story.world.sleep(80);
  }
  await story.runProvisioner((launchers) => endUpdate(launchers, application, undefined, by));
  await story.askAll("record-release", {
    by,
    declared: [{ commit: by.commit, names: Object.keys(versions) }],
  });
  await story.world.sleep(80);
}

const historyOf = async (master: LauncherMachine) => (await master.request("releases", {})).result as History;
const idsIn = ({ releases }: History): string[] => releases.map(({ id }) => id);

/** The first digit of each service's commit, as the leader reports it. */
async function commits({ master }: Story): Promise<Record<string, string | undefined>> {
  const { result = [] } = await master.request("status", {});
  return Object.fromEntries(
    result.flatMap(({ service, release }) => (release ? [[service, release.commit?.id[0]]] : [])),
  );
}

/** The values of `CDKTF_MESOS_COMMIT` in the definitions from which the masters start tasks. */
function toldCommits({ masters }: Story): string[] {
  const texts = masters.flatMap(({ disk }) =>
    disk
      .list(PATHS.tasks)
      .flatMap((file) => (file.endsWith(".json") ? disk.read(`${PATHS.tasks}/${file}`) : [])),
  );
  return [...new Set(texts.join().match(/(?<="CDKTF_MESOS_COMMIT","value":")\w+/g))];
}

it.each([1, 3])("only versions that have served count at a time of a failed deploy (%d masters)", (masters) =>
  Story.play(async (story) => {
    await deploy(story, 1, { worker: "good-0", web: "good-0" });
    await deploy(story, 2, { worker: "good-1", web: "crashing-1" });
    const history = mergedHistory(await Promise.all(story.masters.map(historyOf)));
    const [, failed, rollback] = history.releases;
    const servedAt = (time = NaN): string =>
      ["worker", "web"].map((name) => servingAt(history, time).get(name)?.commit?.id[0]).join();

    // The new worker has served, until it was undone with its application.
    expect([failed?.time, (rollback?.time ?? NaN) - 0.01, Infinity].map(servedAt)).toEqual([
      "1,1",
      "2,1",
      "1,1",
    ]);
    expect(failed?.tasks.map(({ servedAt }) => servedAt)).toEqual([expect.any(Number), null]);
  }, masters),
);

it.each([1, 3])(
  "a failed update returns to the earlier commit, and the next deploy moves on (%d masters)",
  (masters) =>
    Story.play(async (story) => {
      await deploy(story, 1, { worker: "good-0", web: "good-0" });
      await deploy(story, 2, { worker: "good-1", web: "crashing-1" });
      const history = mergedHistory(await Promise.all(story.masters.map(historyOf)));

      expect(await commits(story)).toEqual({ web: "1", worker: "1" });
      expect(toldCommits(story)).toEqual([commitOf(1).id]);
      expect(history.releases.map(({ action, person }) => `${action} ${person}`)).toEqual([
        "deploy a@example.com",
        "deploy a@example.com",
        "rollback undefined",
        "rollback undefined",
      ]);
      expect((await story.master.request("live-commits", { names: ["web"] })).result?.returned).toContain(
        commitOf(1).id,
      );

      // The masters repeat the update of the worker by themselves.
      await deploy(story, 3, { worker: "good-1", web: "good-2" }, ["web"]);
      expect([await commits(story), story.running]).toEqual([
        { web: "3", worker: "3" },
        ["web-1:good-2", "worker-1:good-1"],
      ]);
      expect((await story.master.request("live-commits", { names: ["web"] })).result?.returned).toEqual([]);
    }, masters),
);

it("a new leader has the history, and the others have what a master has missed", () =>
  Story.play(async (story) => {
    await deploy(story, 1, { web: "good-0" });
    const old = story.master;
    old.losePower();
    await story.world.sleep(60);
    await story.askAll("record-change", { by: { id: "stop" }, action: "stop", names: ["web"] });
    expect(story.master).not.toBe(old);
    expect(await commits(story)).toEqual({ web: "1" });

    old.boot();
    await story.world.sleep(60);
    const histories = await Promise.all(story.masters.map(historyOf));
    expect([idsIn(await historyOf(old)), idsIn(mergedHistory(histories))]).toEqual([
      ["deploy-1"],
      ["deploy-1", "stop"],
    ]);
  }, 3));

it.each([1, 3])("the history outlasts the replacement of each of %d masters", (masters) =>
  Story.play(async (story) => {
    await deploy(story, 1, { web: "good-0" });
    const then = liveAt(await historyOf(story.master)).get("web")?.time;
    for (const [index, master] of story.masters.entries()) {
      // As `replace` does, ask the only master before it goes, and otherwise all masters afterwards.
      const saved = masters === 1 ? await story.askAll("hand-over", { isLast: true }) : undefined;
      await story.replace(master);
      expect(idsIn(await historyOf(master))).toEqual([]);
      for (const record of (saved ?? (await story.askAll("hand-over", {}))).flatMap(
        ({ result = [] }) => result,
      ))
        for (const { disk } of story.masters)
          disk.put(`${PATHS.handOver}/${record.name}`, JSON.stringify(record));
      await deploy(story, index + 2, { web: "good-0" });
    }

    for (const master of story.masters) {
      const history = await historyOf(master);
      expect(idsIn(history)).toEqual(
        Array.from({ length: masters + 1 }, (_, index) => `deploy-${index + 1}`),
      );
      expect(liveAt(history, (then ?? 0) + 5).get("web")?.commit).toEqual(commitOf(1));
      expect(master.disk.list(PATHS.handOver)).toEqual([]);
    }
  }, masters),
);

it("a master that was replaced without a hand-over gets the history at the end of the next deploy", () =>
  Story.play(async (story) => {
    await deploy(story, 1, { web: "good-0" });
    const { master } = story;
    await story.replace(master);
    await deploy(story, 2, { web: "good-0" });
    expect(idsIn(await historyOf(master))).toEqual(["deploy-2"]);

    await story.runProvisioner((launchers) =>
      recordReleaseOnMasters(launchers, { stack: "shop", sources: { project: "/", folders: { web: "." } } }),
    );
    expect(idsIn(await historyOf(master)).slice(0, 2)).toEqual(["deploy-1", "deploy-2"]);
  }, 3));
