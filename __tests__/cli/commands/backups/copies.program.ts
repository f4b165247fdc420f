/** The transfer and the switch of `deploy --data-from`, with the real script. `copy-kills.search.ts` kills them. */
import * as fs from "node:fs";
import { eventually } from "../../../rootfs/sandbox";
import { type Copy, CopySite } from "./copy-site";
import { outputOf, signal } from "./site";

const [BESIDE, APART] = [{ hosts: ["one", "one"] }, { hosts: ["two", "three"] }];

let site: CopySite;
beforeEach(() => void (site = new CopySite()));
afterEach(() => site.remove());

const script = (...args: string[]) => site.run(site.path("volume-data"), args);

async function refusalOf(copy: Copy): Promise<string> {
  const run = await site.copy(copy).ended;
  await site.settled();
  expect([run.code, site.staging(), site.leftovers(), site.stopped()]).toEqual([1, ["old", "old"], [], []]);
  return outputOf(run);
}

/** Replaces a program by some lines, after which the real one runs. */
function before(program: string, lines: string): void {
  site.program(`bin/${program}`, `${lines}\nPATH=\${PATH#*:} exec ${program} "$@"`);
}

it.each([
  ["on production's agent", BESIDE, "pull"],
  ["on other agents", APART, "unpack"],
])("fills two volumes %s, retains their old data, and leaves the source as it is", async (_, copy, step) => {
  const production = site.production();
  site.write("home/db/.cdktf-mesos-identity", `${"a".repeat(16)} empty\n`);

  const run = await site.copy(copy).ended;

  expect([run.code, run.stderr, site.staging()]).toEqual([0, "", ["db", "files"]]);
  const olds = [...run.stdout.matchAll(/--delete (staging-\w+)(\.before-\d+)/g)];
  expect(olds.map(([, name, ending]) => site.content(`../${name}/data${ending}`))).toEqual(["old", "old"]);
  // Otherwise its backups would count as those of production's data.
  expect(site.read("home/staging-db/.cdktf-mesos-identity")).toBe("");
  expect([site.production(), site.leftovers(), site.stopped()]).toEqual([production, [], []]);
  expect(site.steps().filter((one) => one === step)).toHaveLength(2);
});

it("fills volumes that no task has used, and reports no old data", async () => {
  site.lose("staging-db");
  site.shell("rm -r home/staging-files/data/*");

  expect(await site.copy(BESIDE).ended).toEqual({ code: 0, stdout: "", stderr: "" });

  expect(site.staging()).toEqual(["db", "files"]);
});

describe.each([BESIDE, APART])("with volumes on $hosts", (copy) => {
  it.each([true, false])("has resumed a task before the transfer, if isInUse was %s", async (isInUse) => {
    before("tar", "[[ $* != *--extract* ]] || { head -c 1 >~/first; sleep 0.3; moment unpack; exit 2; }");
    site.moments.holdAfter("unpack", 0);
    const { ended } = site.copy({ ...copy, isInUse });
    await eventually(() => site.moments.held !== undefined);

    expect(site.stopped()).toEqual([]);

    site.moments.release();
    await ended;
  });

  it("discards a whole archive if something has written to the source meanwhile", async () => {
    site.write("stopped-postgres", "");
    before("tar", "[[ $* != *--create*/files/* ]] || echo new >~/home/files/data/new");

    const run = await site.copy({ ...copy, isInUse: false }).ended;

    expect(run.stderr).toContain("has written to files during the copy");
    expect([site.staging(), site.leftovers()]).toEqual([["old", "old"], []]);
  });

  it("switches no volume if the second one refuses", async () => {
    before("findmnt", "[[ $* != *staging-files* ]] || exit 1");

    expect(await refusalOf(copy)).toContain("cannot find out which tasks use staging-files");
  });
});

it("switches no volume of an agent if the disk of the second one is full", async () => {
  before("ln", "[[ $* != *staging-files* ]] || { echo 'No space left on device' >&2; exit 1; }");

  expect(await refusalOf(BESIDE)).toContain("No space left on device");
});

it("refuses a copy that does not fit, before anything pauses", async () => {
  before("stat", "[[ $1 != --file-system ]] || exec echo '258 << 20'");

  expect(await refusalOf(BESIDE)).toMatch(/^the copy of .* needs .* which has 270.5 MB free/);

  expect(new Set(site.steps())).toEqual(new Set(["measure"]));
});

it("stops reading the source after Ctrl-C, also without a local copy", async () => {
  site.write("stopped-postgres", "");
  before(
    "tar",
    "[[ $* != *--create* ]] || while :; do : >~/reading; printf '%0512d' 0 || exit; sleep 0.02; done",
  );
  const { pid, ended } = site.copy({ ...BESIDE, isInUse: false });
  await eventually(() => site.has("reading"));

  signal(-pid, "SIGINT");
  await site.settled();

  expect([(await ended).code, site.staging(), site.leftovers()]).toEqual([1, ["old", "old"], []]);
});

it.each([
  ["one", "fetch"],
  ["two", "unpack"],
])("unpacks the backup of production's job on the agent %s, by %s", async (host, step) => {
  site.storeSealed();
  site.fill("later");

  expect(await site.copy({ hosts: [host], backups: ["latest"] }).ended).toMatchObject({ code: 0 });

  expect([site.staging(), site.content(), site.leftovers()]).toEqual([["db", "old"], "later", []]);
  expect(site.steps()).toContain(step);
});

it.each(["one", "two"])("refuses a backup that is cut off, on the agent %s", async (host) => {
  const id = site.storeUnsealed("head -c 51200");

  expect(await refusalOf({ hosts: [host], backups: [id] })).toContain(`the backup ${id} is cut off`);
});

it("measures the data without the old data, and without the holes of files", async () => {
  site.shell("truncate --size 1G home/db/data/holes; cp -r home/db/data home/db/data.before-1");
  const { dev: id } = fs.statSync(site.folder);
  const disk = { id, freeBytes: expect.any(Number) as number };

  const measures = JSON.parse((await script("measure", site.folder)).stdout) as { bytes: number };
  site.lose();

  expect(measures).toEqual({ bytes: expect.any(Number), disk, agentDisk: disk });
  expect(Math.round(measures.bytes / 2 ** 20)).toBe(1);
  expect(JSON.parse((await script("measure", site.folder)).stdout)).toMatchObject({ bytes: 0 });
  expect(await script("measure", site.path("home/gone"))).toMatchObject({ code: 1, stdout: "" });
});

it("leaves files out of a copy, but follows no link out of it, and needs the lock", async () => {
  const folder = site.path("home/staging-db");
  for (const name of ["secret", "conf/my key", "other"]) site.write(`home/staging-db/incoming/${name}`, "");
  fs.symlinkSync(site.path("home/db/data"), `${folder}/incoming/folder`);
  fs.symlinkSync(site.path("home/db/data/rows"), `${folder}/incoming/file`);
  site.write(`run/cdktf-mesos-volumes/${folder.replaceAll("/", "-")}`, "mine");
  const paths = ["folder/rows", "file", "../data/rows", "missing/file", "secret", "conf/my key", "conf"];

  expect((await script("leave-out", folder, "lost", "other")).stderr).toContain("has lost its lock");
  expect(await script("leave-out", folder, "mine", ...paths)).toEqual({ code: 0, stdout: "", stderr: "" });

  expect(site.shell("cd home/staging-db/incoming; find * | xargs")).toBe("conf file folder other\n");
  expect([site.content(), site.staging()]).toEqual(["db", ["old", "old"]]);
});

it("also leaves out each uploaded file like .env, and lets the target upload its own", async () => {
  const folder = site.path("home/staging-db");
  const uploaded = ["my app/.env.local", "my app/.envrc", "my app/keys", "my app/a.env", "my app/.env.d/a"];
  const entries = uploaded.map((path) => ({ path, content: "file:1:a" }));
  for (const path of [...uploaded, "my app/.env.of-a-task"])
    site.write(`home/staging-db/incoming/${path}`, "a");
  site.write("home/staging-db/incoming/.cdktf-mesos-uploads", JSON.stringify({ entries, versions: [] }));
  site.write(`run/cdktf-mesos-volumes/${folder.replaceAll("/", "-")}`, "mine");

  expect(await script("leave-out", folder, "mine", "my app/keys")).toEqual({
    code: 0,
    stdout: "",
    stderr: "",
  });

  const inCopy = (command: string) => site.shell(`cd home/staging-db/incoming; ${command}`);
  expect(inCopy("cd 'my app'; find . -type f | LC_ALL=C sort | xargs")).toBe(
    "./.env.d/a ./.env.of-a-task ./a.env\n",
  );
  expect(JSON.parse(inCopy("cat .cdktf-mesos-uploads"))).toEqual({ entries: entries.slice(3), versions: [] });
});
