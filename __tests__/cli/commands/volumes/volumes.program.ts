/** The launcher's answer, the agent's program and the files are real. Only SSH and the lock of a volume are not. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { listLines, ofEnvironment, toDelete } from "../../../../cli/commands/volumes";
import { deleteData, takeInventory } from "../../../../cli/commands/volumes/query-cluster";
import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import { LauncherError } from "../../../../client/cluster/launcher/session";
import { onHost } from "../../../../client/cluster/ssh/run";
import { readProject } from "../../../../client/stacks/stack-files";
import { RECORD_KEY, recordText } from "../../../../lib/contracts/data-losses";
import type { TaskInfo } from "../../../../lib/contracts/definition-format";
import { respond } from "../../../../machines/agent/stored-data/system/respond";
import { definitionOf, jobRecord } from "../../../launcher/support/mesos-state";
import { TestHost } from "../../../launcher/support/test-host";
import { answerRequests } from "../../../support/fake-launcher";

jest.mock("../../../../client/cluster/launcher/sessions");
jest.mock("../../../../client/cluster/ssh/run");
jest.mock("../../../../client/stacks/stack-files");
jest.mock("../../../../client/cluster/volumes/volume-lock", () => ({
  withVolumeLock: (_cluster: unknown, _volume: unknown, _operation: unknown, work: () => unknown) => work(),
}));

let root: string;
let masters: Record<string, TestHost | undefined>;
let first: TestHost;
let cluster: DeployedCluster;

const at = (path: string) => join(root, "volumes/home", path);

beforeEach(() => {
  root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "volumes-")));
  masters = { m1: (first = new TestHost()), m2: new TestHost() };
  cluster = { name: "home", masters: ["m1", "m2"], agents: ["a1"] } as unknown as DeployedCluster;
  jest.mocked(readProject).mockReturnValue(new Map());
  answerRequests(
    (request, params, host) =>
      masters[host]?.on(host, request, params as never) ??
      Promise.reject(new LauncherError(host, "unreachable", "timed out")),
  );
  // The agents share the folder of the volumes, as they may over NFS. The agent `off` is switched off.
  jest.mocked(onHost).mockImplementation(async (_, host, __, { input = "" } = {}) => {
    if (host === "off") return { host, status: 255, stdout: "", stderr: "timed out" };
    const request = JSON.parse(input.toString().trimEnd().split("\n").at(-1) ?? "");
    const places = { volumes: join(root, "volumes"), held: join(root, "held", host) };
    return { host, status: 0, stdout: JSON.stringify(respond(places, request)), stderr: "" };
  });
});
afterEach(() => fs.rmSync(root, { recursive: true }));

function write(...files: string[]): void {
  for (const file of files.map(at)) {
    fs.mkdirSync(dirname(file), { recursive: true });
    fs.writeFileSync(file, "x".repeat(100_000));
  }
}

/** As a deploy of any stack does. */
function hold(volume: string, agent = "a1"): void {
  fs.mkdirSync(join(root, "held", agent), { recursive: true });
  fs.writeFileSync(join(root, "held", agent, volume), `${at(volume)}  \n`);
}

/** @param mounts like `VOLUME` or `VOLUME/FOLDER` */
function mounting(name: string, ...mounts: string[]): TaskInfo {
  const volumes = mounts.map((mount) => {
    const [volume, ...folder] = mount.split("/");
    const sub_path = folder.join("/") || undefined;
    return { container_path: "/d", mode: "RW" as const, host_path: at(`${volume}/data`), sub_path };
  });
  return definitionOf(`${name}-1-20260101000000`, {}, { container: { type: "MESOS", volumes } });
}

function addJob(name: string, definition: TaskInfo): void {
  first.files.put(`${first.paths.jobs}/${name}.job`, jobRecord("h1", 1));
  first.files.put(`${first.paths.jobs}/${name}.json`, JSON.stringify(definition));
}

/** The volume `blog`, whose service `db` has given up the folder `volumes/old`. */
function deployBlog(): void {
  hold("blog");
  write("blog/filled", "blog/data/volumes/new/rows", "blog/data/volumes/old/rows");
  first.install(mounting("db", "blog/volumes/new"));
}

const unused = async () => toDelete(await takeInventory(cluster), []).map(({ name }) => name);

async function remove(...names: string[]): Promise<void> {
  const inventory = await takeInventory(cluster);
  for (const one of toDelete(inventory, names)) await deleteData(cluster, one, inventory.data);
}

const filesLeft = () =>
  fs
    .readdirSync(at(""), { recursive: true, encoding: "utf8" })
    .filter((path) => fs.lstatSync(at(path)).isFile())
    .sort();

it("lists each kind of data with its size, and deletes exactly what is unused", async () => {
  deployBlog();
  write("blog/data/services/gone/rows", "blog/data/folders/a b\n\x1b[2J", "blog/data/.image-files/record");
  write(
    "blog/data.before-20260101000000/rows",
    "blog/replaced-20260101000000000-7/rows",
    "blog/deleting-1a/rows",
  );
  write("blog.old-20260101000000/filled", "blog.moved-1-2/filled", "shop/filled", "shop/data/rows");
  fs.mkdirSync(at("removed-disk"));

  const { data } = await takeInventory(cluster);

  expect(data.map(({ name, kind, usedBy, isUnused }) => [name, kind, isUnused || usedBy])).toEqual([
    ["blog", "volume", ["db"]],
    ["blog/folders/a b\n\x1b[2J", "folder", true],
    ["blog/services/gone", "folder", true],
    ["blog/volumes/new", "folder", ["db"]],
    ["blog/volumes/old", "folder", true],
    ["blog.before-20260101000000", "before-restore", true],
    ["blog.deleting-1a", "half-deleted", true],
    ["blog.replaced-20260101000000000-7", "replaced", true],
    ["blog.moved-1-2", "moved", true],
    ["blog.old-20260101000000", "set-aside", true],
    ["shop", "removed", true],
  ]);
  expect(data.map(({ bytes }) => Math.floor(bytes / 100_000))).toEqual([9, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2]);
  expect(listLines(data).join("|")).not.toMatch(/\p{Cc}/u);
  await remove();
  expect(filesLeft()).toEqual(["blog/data/.image-files/record", "blog/data/volumes/new/rows", "blog/filled"]);
});

it.each<[string, () => unknown]>([
  [
    "a stopped service",
    () => [
      first.install(mounting("b", "blog/volumes/old")),
      first.files.put(`${first.paths.tasks}/b.paused`, ""),
    ],
  ],
  ["a service that only one master has", () => masters.m2?.install(mounting("b", "blog/volumes/old"))],
  [
    "a mount that is synthesized, and not deployed yet",
    () => {
      const mounts = [{ path: "/d", kind: "volume" as const, volume: "blog", folder: "volumes/old" }];
      const input = { [RECORD_KEY]: recordText([{ task: "b", mounts, imagePaths: [], otherPaths: [] }]) };
      const template = { resource: { terraform_data: { record: { input } } } };
      jest.mocked(readProject).mockReturnValue(new Map([["test", template]]));
    },
  ],
  ["a job", () => addJob("b", mounting("b", "blog/volumes/old"))],
  ["a mount of a part of it", () => first.install(mounting("b", "blog/volumes/old/inner"))],
  ["a mount around it", () => first.install(mounting("b", "blog/volumes"))],
  ["a mount of the whole volume", () => first.install(mounting("b", "blog"))],
  [
    "the version before an update",
    () =>
      first.files.put(
        `${first.paths.tasks}/db.previous`,
        `${JSON.stringify(mounting("db", "blog/volumes/old"))}\n`,
      ),
  ],
  [
    "a version that its application may return to",
    () =>
      first.files.put(
        `${first.paths.tasks}/db.update`,
        JSON.stringify({ before: [mounting("db", "blog/volumes/old")] }),
      ),
  ],
  [
    "the repository of a backup job",
    () => {
      const variables = [{ name: "RESTIC_REPOSITORY", value: at("blog/data/volumes/old/restic") }];
      const command = { shell: false, user: "root" as const, environment: { variables } };
      addJob("b", definitionOf("b", {}, { command, spec: { agentResource: "backups@a1" } }));
    },
  ],
])("keeps a folder for %s, also if that comes after the question", async (_, use) => {
  deployBlog();
  const before = await takeInventory(cluster);
  const [old] = toDelete(before, ["blog/volumes/old"]);

  use();

  expect(await unused()).toEqual([]);
  await expect(deleteData(cluster, old as never, before.data)).rejects.toThrow("not deleted");
  expect(filesLeft()).toContain("blog/data/volumes/old/rows");
});

it.each<[string, () => unknown]>([
  ["a volume of another project, without tasks", () => [hold("other"), write("other/data/volumes/a/rows")]],
  [
    "the folders of more replicas",
    () => [write("blog/data/services/db@2/rows"), first.install(mounting("b", "blog/services/db"))],
  ],
  [
    "a removed volume that a task of another stack mounts",
    () => [write("shop/filled"), first.install(mounting("b", "shop/a"))],
  ],
  [
    "a deployed volume that its agent has forgotten",
    () => [write("shop/filled"), Object.assign(cluster, { volumes: [{ host: "a1", folder: at("shop") }] })],
  ],
  ["a volume that another agent has", () => Object.assign(cluster, { agents: ["a1", "a2"] })],
  [
    "the old data of a volume without data",
    () => [hold("shop"), write("shop/filled", "shop/data.before-20260101000000/rows")],
  ],
  ["both copies of an unfinished move", () => write("shop.moved-1/filled", "shop.incoming/filled")],
  [
    "a copy that has arrived, and its original",
    () => write("shop.moved-1/filled", "shop/filled", "shop/arrived"),
  ],
  [
    "another cluster, and files that are not ours",
    () => write("../work/shop/filled", "restic/config", "restic/data/00", "notes.txt"),
  ],
  [
    "the target of a volume that is a link",
    () => [write("disk/filled", "disk/data/rows"), hold("shop"), fs.symlinkSync(at("disk"), at("shop"))],
  ],
])("counts as used: %s", async (_, prepare) => {
  deployBlog();
  prepare();

  expect(await unused()).toEqual(["blog/volumes/old"]);
});

it("keeps the original data while a restore is unfinished, also if that began after the question", async () => {
  deployBlog();
  const [old, mark] = ["blog.before-20260101000000", "blog/unfinished-restore-data.before-20260101000000"];
  write("blog/data.before-20260101000000/rows");
  const inventory = await takeInventory(cluster);
  const [chosen] = toDelete(inventory, [old]);

  write(mark);

  expect(await unused()).not.toContain(old);
  await expect(deleteData(cluster, chosen as never, inventory.data)).rejects.toThrow("was not deleted");
  expect(fs.existsSync(at("blog/data.before-20260101000000/rows"))).toBe(true);
});

it("keeps a folder that a container has mounted, although no master knows that", async () => {
  deployBlog();
  const before = await takeInventory(cluster);
  const line = 'mount --bind "$0" "$1"; echo; read _';
  const task = spawn("unshare", ["-rm", "sh", "-ec", line, at("blog/data/volumes/old"), join(root, "held")]);
  await once(task.stdout, "data");
  try {
    expect(await unused()).toEqual([]);
    await expect(deleteData(cluster, toDelete(before, [])[0] as never, before.data)).rejects.toThrow(
      "in use now",
    );
  } finally {
    task.stdin.end();
  }
});

it("keeps a removed volume that a deploy takes over after the question", async () => {
  write("shop/filled");
  const before = await takeInventory(cluster);
  hold("shop");

  await expect(deleteData(cluster, toDelete(before, ["shop"])[0] as never, before.data)).rejects.toThrow(
    "not deleted",
  );
});

it("divides a volume that nothing mounts any more only if it is of a Compose application", async () => {
  ["blog", "plain"].forEach((name) => hold(name));
  write("blog/data/volumes/old/rows", "plain/data/volumes/a", "plain/data/PG_VERSION");
  Object.assign(cluster, { volumes: ["blog", "plain"].map((name) => ({ host: "a1", folder: at(name) })) });

  expect(await unused()).toEqual(["blog/volumes/old"]);
});

it("lets staging delete only its own data, and production that of staging only by name", async () => {
  write("shop/filled", "staging-shop/filled");
  const inventory = await takeInventory(cluster);
  const deletedIn = (chosen: string, ...names: string[]) =>
    toDelete(
      ofEnvironment({ scope: { names: ["staging"], chosen } }, inventory, names.length === 0),
      names,
    ).map(({ name }) => name);

  expect([deletedIn("production"), deletedIn("staging"), deletedIn("production", "staging-shop")]).toEqual([
    ["shop"],
    ["staging-shop"],
    ["staging-shop"],
  ]);
  expect(() => deletedIn("staging", "shop")).toThrow("must be in the list");
});

it("deletes a link, and not its target", async () => {
  deployBlog();
  fs.symlinkSync(at("blog/data/volumes"), at("blog/data/services"));

  await remove("blog/services");

  expect(fs.readdirSync(at("blog/data"), { recursive: true })).toHaveLength(5);
});

it.each<[string, () => unknown]>([
  ["a master does not answer", () => delete masters.m2],
  ["an agent does not answer", () => Object.assign(cluster, { agents: ["a1", "off"] })],
  ["a definition is damaged", () => first.files.put(`${first.paths.tasks}/b-1-20260101000000.json`, "{")],
])("lists the data, and deletes nothing, while %s", async (_, fail) => {
  deployBlog();
  fail();

  const { data, problems } = await takeInventory(cluster);

  expect([data.length, data.filter(({ isUnused }) => isUnused), problems.length]).toEqual([3, [], 1]);
  await expect(remove("blog/volumes/old")).rejects.toThrow("nothing was deleted");
});

it.each(["blog", "blog/volumes/new", "blog/volumes", "blog/volumes/old/..", ""])(
  "deletes nothing if one of the names is %j",
  async (name) => {
    deployBlog();

    await expect(remove("blog/volumes/old", name)).rejects.toThrow(/must be (?:unused|in the list)/);
    expect(filesLeft()).toHaveLength(3);
  },
);
