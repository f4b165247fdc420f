/** The guard on data, with the manifests of a real launcher. */
import { type QueryAll, evaluateData, nextManifest, withManifests } from "../../../client/cluster/data-guard";
import type { ServiceData } from "../../../lib/contracts/data-losses";
import { handOverFile } from "../../../machines/launcher/hand-over/files";
import { definitionOf } from "../../launcher/support/mesos-state";
import { TestHost } from "../../launcher/support/test-host";

const SHOP = { id: "1", stack: "shop", project: "shop" };
const BLOG = { id: "3", stack: "blog", project: "blog" };

const entry = (task: string, folder: string, volume = "data"): ServiceData => ({
  task,
  mounts: [{ path: "/data", kind: "volume", volume, folder }],
  imagePaths: [],
  otherPaths: [],
});

let master: TestHost;
beforeEach(() => (master = new TestHost()));

const ask: QueryAll = async (request, params) => [await master.on("master", request, params)];

async function deploy(owner: typeof SHOP, ...services: ServiceData[]): Promise<void> {
  const manifest = nextManifest((await ask("manifests", {})).flat(), owner, services);
  await ask("store-manifest", { manifest });
}

/** The folders that a deploy of the stack would leave behind. */
async function lost(before: ServiceData[], after: ServiceData[], owner = SHOP): Promise<unknown[]> {
  const { losses } = evaluateData(await withManifests({ before, after, earlier: [] }, owner, ask));
  return losses.map(({ from }) => from?.folder);
}

const [DB, WEB] = [entry("db", "old"), { ...entry("web", ""), mounts: [] }];

describe("a service that was removed some deploys ago", () => {
  beforeEach(async () => {
    for (const services of [[DB, WEB], [WEB], [WEB]]) await deploy(SHOP, ...services);
  });

  it("must return with its folder", async () => {
    expect(await lost([WEB], [WEB, entry("db", "new")])).toEqual(["old"]);
    expect(await lost([WEB], [WEB, DB])).toEqual([]);
  });

  it.each(["blog", "shop"])("leaves its name to another project's stack %s", async (stack) => {
    const [owner, db] = [{ ...BLOG, stack }, entry("db", "", "posts")];
    expect(await lost([], [db], owner)).toEqual([]);

    await deploy(owner, db);
    expect(await lost([WEB], [WEB, entry("db", "new")])).toEqual(["old"]);
  });

  it("must keep its data in another stack of its project, and in a project that mounts its volume", async () => {
    expect(await lost([], [entry("db", "", "posts")], { ...BLOG, project: "shop" })).toEqual(["old"]);
    expect(await lost([], [entry("db", "new")], BLOG)).toEqual(["old"]);
  });

  it("is known to the successor of the master, and to its successor", async () => {
    for (let count = 0; count < 2; count++) {
      const records = await master.on("master", "hand-over", {});
      master = new TestHost();
      for (const record of records)
        master.files.put(handOverFile(master, record.name), JSON.stringify(record));
      await deploy(SHOP, WEB);
      expect(master.files.list(master.paths.handOver)).toEqual([]);
    }

    expect(await lost([WEB], [WEB, entry("db", "new")])).toEqual(["old"]);
  });

  it("is forgotten with its stack, whose data may be deleted, and not with another one", async () => {
    master.install(definitionOf("other-1-20260101000000"));
    await ask("uninstall-launcher", { owner: { ...SHOP, id: "2" }, declared: ["blog"] });
    expect(await lost([], [entry("db", "new")])).toEqual(["old"]);

    await ask("uninstall-launcher", { owner: SHOP, declared: [] });
    expect(await lost([], [entry("db", "new")])).toEqual([]);
  });
});

describe("a running service that the state lacks", () => {
  beforeEach(async () => {
    await deploy(SHOP, DB, WEB);
    for (const name of ["db", "web"]) {
      master.install(definitionOf(`${name}-1-20260101000000`));
      master.files.put(`${master.paths.root}/owners/${name}`, JSON.stringify([{ ...SHOP, kind: "service" }]));
    }
  });

  it("keeps its folder when it moves to another stack", async () => {
    expect(await lost([], [entry("db", "new")], BLOG)).toEqual(["old"]);
    expect(await lost([], [entry("db", "", "posts")], BLOG)).toEqual(["old"]);
  });

  it("is recognized under a new name after the state was lost", async () => {
    expect(await lost([], [WEB, entry("store", "new")])).toEqual(["old"]);
  });

  it("is not taken for a service of another project's stack of the same name", async () => {
    expect(await lost([], [entry("store", "new")])).toEqual([]);
  });

  it("stays in the one manifest of its stack, which gets the id of the new state", async () => {
    await deploy({ ...SHOP, id: "2" }, WEB);

    expect(await ask("manifests", {})).toMatchObject([[{ owner: { id: "2" }, services: [DB, WEB] }]]);
  });
});

it("the state decides alone if no master answers", async () => {
  const records = { before: [DB], after: [entry("db", "new")], earlier: [] };

  expect(evaluateData(await withManifests(records, SHOP, async () => [])).losses).toHaveLength(1);
});
