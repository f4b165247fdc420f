import { COMMANDS } from "../../../machines/launcher/commands";
import type { Command } from "../../../machines/launcher/commands/command";
import { readPolicy } from "../../../machines/launcher/protection/policies";
import { sha256 } from "../../../lib/contracts/hash";
import { jobSettings } from "../support/mesos-state";
import { FIRST, Master, SECOND, uploaded, UPLOADS, withReplicas } from "./master";

const [SHOP, BLOG] = ["1/shop", "2/blog"];
const TASK = `web-1-${FIRST}`;
const LINE = withReplicas(uploaded());
const JOB = uploaded("1", { job: jobSettings() });

let master: Master;
beforeEach(() => {
  master = new Master();
  master.processes.run = async () => ({ code: 0, stdout: "", stderr: "" });
});

async function run(name: string, ...args: string[]): Promise<string> {
  const { code, stderr } = await master.run(name, COMMANDS[name] as Command, args);
  if (code !== 0) throw new Error(stderr);
  return stderr;
}

function amend(owner: string, amendment: object, ...jobs: string[]): Promise<string> {
  master.files.put(`${UPLOADS}/amendments`, `web ${JSON.stringify(amendment)}\n`);
  return run("amend-services", `${UPLOADS}/amendments`, `--owner=${owner}`, ...jobs);
}

describe.each(["service", "job"])("a %s on a cluster that several stacks share", (kind) => {
  const jobs = kind === "job" ? ["web"] : [];
  const otherKind = kind === "job" ? "service" : "job";

  async function install(owner?: string): Promise<void> {
    master.files.put(`${UPLOADS}/web.json`, kind === "job" ? JOB : LINE);
    const generation = isInstalled() ? SECOND : FIRST;
    await run(
      `install-${kind}`,
      "web",
      `${UPLOADS}/web.json`,
      generation,
      ...(owner ? [`--owner=${owner}`] : []),
    );
    master.runs({ id: TASK, hash: sha256(LINE) });
  }

  const remove = (owner: string, ...successor: string[]) => run("remove-task", "web", owner, ...successor);
  const isInstalled = () =>
    [`tasks/${TASK}.json`, "jobs/web.job"].some((file) =>
      master.files.exists(`${master.paths.root}/${file}`),
    );

  it.each([
    [SHOP, true],
    [BLOG, false],
  ])(
    `becomes a ${otherKind} only in its own stack, and keeps the new amendment: %s`,
    async (owner, isOwn) => {
      await install(SHOP);
      await amend(owner, { user: "app" }, ...(kind === "job" ? [] : ["web"]));
      master.files.put(`${UPLOADS}/web.json`, kind === "job" ? LINE : JOB);

      const result = await run(
        `install-${otherKind}`,
        "web",
        `${UPLOADS}/web.json`,
        SECOND,
        `--owner=${owner}`,
      ).catch(String);

      const has = (file: string) => master.files.exists(`${master.paths.root}/${file}`);
      const isJob = (isOwn ? otherKind : kind) === "job";
      expect(result.includes(`web is a ${kind} on this cluster`)).toBe(!isOwn);
      expect(["jobs/web.json", "tasks/web-1.wanted", "tasks/web.amendment"].map(has)).toEqual([
        isJob,
        !isJob,
        true,
      ]);
    },
  );

  function expectRunning(): void {
    expect([isInstalled(), master.tornDown]).toEqual([true, []]);
  }

  function expectGone(): void {
    const files = [...master.files.texts.keys()].filter((path) => /(?<!removed)\/web/.test(path));
    expect([files, master.tornDown]).toEqual([[], ["F-1"]]);
  }

  it.each([
    ["its stack", SHOP, SHOP],
    ["its stack under a new name", SHOP, "1/store"],
    ["its stack, whose state an old checkout has written since", SHOP, "/shop"],
    ["any stack if it has no owner", undefined, "/blog"],
  ])("is stopped by %s", async (_, owner, remover) => {
    await install(owner);
    await remove(remover);

    expectGone();
  });

  it.each([
    ["this release", BLOG, BLOG],
    ["no stack", undefined, "/blog"],
    ["another program with a stack of the same name", "2/shop", "2/shop"],
  ])(
    "moves to an earlier stack from one of %s, with its routes and its amendment",
    async (_, owner, remover) => {
      await install(owner);
      await amend(SHOP, { user: "shop" }, ...jobs);
      await install(SHOP);
      master.put("web.routes", "{}\n");
      const before = new Map(master.files.texts);

      expect(await remove(remover)).toMatch(/web keeps running.*stack shop/);
      expectRunning();
      expect(master.files.texts).toEqual(before);

      master.files.remove(`${master.paths.tasks}/web.routes`);
      await remove(SHOP);
      expectGone();
    },
  );

  it("moves to a later stack of the same program", async () => {
    await install(SHOP);

    expect(await remove(SHOP, `${kind}:blog`)).toContain(
      "web keeps running; it will belong to the stack blog",
    );
    await install(BLOG);
    await run("uninstall-launcher", SHOP);
    expectRunning();

    await remove(BLOG);
    expectGone();
  });

  it("is reported while it belongs to no stack, and only then removed by hand", async () => {
    const leftBy = async () =>
      (await master.request(kind === "job" ? "jobs" : "status", {})).result.map((one) => one.left_by);
    await install(SHOP);
    await remove("nobody/nobody");
    expect(await leftBy()).toEqual([undefined]);

    await remove(SHOP, `${kind}:blog`);
    expect(await leftBy()).toEqual(["shop"]);

    await remove("nobody/nobody");
    expectGone();
  });

  it("is destroyed with its stack if the later one was never deployed", async () => {
    await install(SHOP);
    await remove(SHOP, `${kind}:blog`);

    expect(await run("uninstall-launcher", SHOP)).toContain("uninstall-launcher: removed");
    expectGone();
  });

  it("stays with its stack if a move is undone before that stack was deployed", async () => {
    await install(BLOG);
    await install(SHOP);

    await remove(SHOP, `${kind}:blog`);
    expectRunning();

    await remove(BLOG);
    expectGone();
  });

  it("keeps the amendment of a stack whose deploy ended before it was installed", async () => {
    await install(BLOG);
    await amend(SHOP, { user: "shop" }, ...jobs);
    await remove(BLOG);

    expectRunning();
    expect(master.read("web.amendment")).toContain("shop");
  });

  it("stays if the stack that it leaves has uploaded its launcher again meanwhile", async () => {
    await install(SHOP);
    await amend(BLOG, {}, ...jobs);
    await remove(BLOG);

    expectRunning();
  });

  it("loses the policy of its former stack if the new one has none", async () => {
    await amend(BLOG, { policy: { links: [{ to: "db" }] } }, ...jobs);
    await install(BLOG);
    await amend(SHOP, {}, ...jobs);
    await install(SHOP);

    expect(readPolicy(master, "web")).toEqual({});
  });

  it("is stopped by its stack after the cluster's construct has got another id", async () => {
    await install(SHOP);
    await amend("3/shop", {}, ...jobs);
    await remove("3/shop");

    expectGone();
  });

  it(`makes way for a ${otherKind} of its name in another stack`, async () => {
    await install(BLOG);
    await amend(SHOP, {}, ...(kind === "job" ? [] : ["web"]));
    await remove(BLOG, `${otherKind}:shop`);

    expectGone();
  });

  it.each([
    ["declares it and has never deployed it", SHOP, ["web"]],
    ["has no tasks", SHOP, []],
    ["has no tasks, if it has no owner", undefined, []],
  ])("outlasts the destroy of another stack that %s", async (_, owner, names) => {
    await install(owner);

    expect(await run("uninstall-launcher", BLOG, ...names)).toContain(
      "stays for services of other stacks: web",
    );
    expectRunning();
  });

  it("keeps its former links until its own stack has finished a deploy", async () => {
    await amend(SHOP, { policy: { keepsFormer: true, links: [{ to: "db" }] } }, ...jobs);
    await amend(SHOP, { policy: { keepsFormer: true } }, ...jobs);

    await run("drop-former-links", `--owner=${BLOG}`);
    expect(readPolicy(master, "web")?.links).toEqual([{ to: "db" }]);

    await run("drop-former-links", `--owner=${SHOP}`);
    expect(readPolicy(master, "web")?.links).toEqual([]);
  });

  it("is stopped by hand, whoever owns it", async () => {
    await install(SHOP);
    await run("stop-service", "web");

    expectGone();
  });
});

describe("a stack whose state was lost", () => {
  const deploy = (owner: string, project: string, ...names: string[]) => {
    master.files.put(`${UPLOADS}/amendments`, names.map((name) => `${name} {}\n`).join(""));
    return run("amend-services", `${UPLOADS}/amendments`, `--owner=${owner}`, `--project=${project}`);
  };
  const claims = async () =>
    (await master.request("claims", {})).result.map(([name, { id }]) => `${name} ${id}`).sort();

  it.each([
    ["takes over all its tasks", "shop", "web", ["web 2", "worker 2"]],
    ["takes only what it declares from another project", "blog", "web", ["web 2", "worker 1"]],
    ["takes nothing from a copied project with other tasks", "shop", "api", ["api 2", "web 1", "worker 1"]],
  ])("%s", async (_, project, task, expected) => {
    await deploy("1/pr-5", "shop", "web", "worker");
    await deploy("2/pr-5", project, task);

    expect(await claims()).toEqual(expected);
  });

  it("takes only what it declares if it imports the cluster, because it may be a copy", async () => {
    await deploy("1/pr-5", "shop", "web", "worker");
    master.files.put(`${UPLOADS}/amendments`, "web {}\n");
    await run("amend-services", `${UPLOADS}/amendments`, "--owner=2/pr-5", "--importer=shop");

    expect((await master.request("claims", {})).result).toMatchObject([
      ["web", { id: "2", project: "shop", isImporter: true }],
      ["worker", { id: "1" }],
    ]);
  });
});
