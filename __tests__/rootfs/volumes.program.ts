import { EXIT_CODES } from "../../machines/protocol/exit-codes";
import { createHash } from "node:crypto";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";

import { programText } from "../../lib/machine/programs";
import type { FilledMount } from "../../lib/contracts/fill-request";
import { fillCommand } from "./test-container";
import { NodeSandbox } from "./node-sandbox";
import { Sandbox, shipped } from "./sandbox";

describe("volumes", () => {
  const SCRIPT = "opt/cdktf-mesos/bin/volumes";
  let sandbox: NodeSandbox;
  let folder: string;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    sandbox.settings();
    sandbox.write(SCRIPT, readFileSync(shipped("machines/scripts/volumes/bin/volumes"), "utf8"), 0o755);
    for (const library of ["lib/volume-disks.sh", "lib/volume-status.sh"]) {
      sandbox.write(
        `opt/cdktf-mesos/${library}`,
        readFileSync(shipped(`machines/scripts/volumes/${library}`), "utf8"),
      );
    }
    sandbox.relocate("opt/cdktf-mesos/lib/volume-disks.sh", "/dev/disk");
    sandbox.relocate(SCRIPT, "/opt/cdktf-mesos");
    sandbox.relocate(SCRIPT, "/run/");
    sandbox.program("opt/cdktf-mesos/bin/node-status", "");
    sandbox.command("systemctl", `'${sandbox.path(SCRIPT)}' list-resources`);
    folder = sandbox.path("volumes/home/db");
  });
  afterEach(() => sandbox.remove());

  it("creates a folder that only root can enter, and takes over existing data only on request", async () => {
    expect((await sandbox.node("volumes", "create", folder, "empty")).code).toBe(0);
    expect(sandbox.mode("volumes/home/db")).toBe("700");
    expect(await sandbox.node("volumes", "create", folder, "kept")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("has 'useKeptData', but there is no data in"),
    });
    sandbox.write("volumes/home/db/data/.kept", "rows");

    expect(await sandbox.node("volumes", "create", folder, "empty")).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(
        /an earlier volume db has left data.*'useKeptData'.*ComposeApplication.*'volume'/,
      ),
    });
    expect((await sandbox.node("volumes", "create", folder, "kept")).code).toBe(0);
    expect(sandbox.read("volumes/home/db/data/.kept")).toBe("rows");

    const [, aside] =
      /is now in (\S+)/.exec((await sandbox.node("volumes", "create", folder, "fresh")).stderr) ?? [];
    expect([existsSync(`${folder}/data`), existsSync(`${aside}/data/.kept`)]).toEqual([false, true]);
  });

  it("gives a volume to the next state of its stack, but not to a stack of that name in another project", async () => {
    const claim = () => JSON.parse(sandbox.read("etc/cdktf-mesos/volume-claims/db")) as unknown;
    await sandbox.node("volumes", "create", folder, "empty", "r1");
    await sandbox.node("volumes", "claim", folder, "pr-5", "shop", "volume-db@a", "delete", "r1");
    sandbox.write("volumes/home/db/data/rows", "rows");

    await sandbox.node("volumes", "inherit", folder, "pr-5", "blog");
    expect((await sandbox.node("volumes", "create", folder, "empty", "r2")).code).toBe(1);
    await sandbox.node("volumes", "inherit", folder, "pr-5", "shop");

    expect(claim()).toEqual({
      folder,
      stack: "pr-5",
      project: "shop",
      resource: "volume-db@a",
      fate: "delete",
      record: "r1",
    });
    expect((await sandbox.node("volumes", "create", folder, "empty", "r3")).stderr).toContain("takes over");
  });

  it("takes over a folder that has moved here, and starts no empty one where it has left", async () => {
    sandbox.write("volumes/home/db.moved-1/data/rows", "old");
    expect((await sandbox.node("volumes", "create", folder, "empty")).stderr).toContain("was moved away");

    for (const name of ["arrived", "data/rows"]) sandbox.write(`volumes/home/db/${name}`, "new");
    for (const data of ["empty", "fresh"])
      expect((await sandbox.node("volumes", "create", folder, data)).code).toBe(0);
    await sandbox.node("volumes", "offer", "require", `volume-db@a:${folder}`);

    expect([readdirSync(folder), sandbox.read("volumes/home/db/data/rows")]).toEqual([["data"], "new"]);
  });

  it("keeps a folder blocked that recover has yet to restore, whatever the volume's options", async () => {
    for (const name of ["arrived", "filled"]) sandbox.write(`volumes/home/db/${name}`, "");
    for (const data of ["empty", "fresh", "kept"])
      expect((await sandbox.node("volumes", "create", folder, data)).stderr).toContain(
        "db waits for its data",
      );
    await sandbox.node("volumes", "offer", "require", `volume-db@a:${folder}`);

    expect((await sandbox.node("volumes", "status")).stdout).toMatch(/^db no-data /);
  });

  it("formats only a blank disk of a new volume, finds it by its id, and lets no task start without it", async () => {
    const device = sandbox.write("dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol01", "");
    const status = async () => (await sandbox.node("volumes", "status")).stdout;
    for (const name of ["mkfs.ext4", "resize2fs"]) sandbox.command(name, "");
    sandbox.command("blockdev", `echo ${2 * 2 ** 30}`);
    sandbox.command("mount", ': >"$HOME/mounted"; rm "${*: -1}/filled"');
    sandbox.command("mountpoint", "[[ -e $HOME/mounted ]]");
    // a file system, an error, and nothing
    for (const [found, data] of [
      [0, "empty"],
      [4, "empty"],
      [2, "kept"],
      [2, "empty"],
    ] as const) {
      sandbox.command("blkid", `exit ${found}`);
      await sandbox.node("volumes", "create-disk", "vol-01:/dev/xvdaa", data);
    }

    const offer = await sandbox.node(
      "volumes",
      "offer",
      "await",
      `volume-db@a:${folder}:vol-01:/dev/xvdaa:2`,
    );
    expect([offer.code, sandbox.calls("resize2fs")]).toEqual([0, [[device]]]);
    expect(await status()).toMatch(/^db ok \d+ \d+ none 0\n$/);
    rmSync(sandbox.path("mounted"));
    expect(await status()).toBe("db no-disk 0 0 none 0\n");
    expect((await sandbox.node("volumes", "mount-disks")).code).toBe(0);

    expect(sandbox.calls("mount").map((call) => call.slice(-2))).toEqual([
      [device, folder],
      [device, folder],
    ]);
    expect(sandbox.calls("mkfs.ext4")).toHaveLength(1);
  });

  it("has a folder on a new machine wait for its data, and reports that and failed backups as metrics", async () => {
    await sandbox.node("volumes", "offer", "await", `volume-db@a:${folder}`);
    const metrics = async () =>
      (await sandbox.node("volumes", "metrics")).stdout.replace(/agent="[^"]*",/g, "");
    expect(await metrics()).toBe('mesos_volume_present{volume="db"} 0\n');

    mkdirSync(`${folder}/data`);
    for (const result of ["ok", "failed"]) await sandbox.node("volumes", "note-backup", "db", result);

    expect((await metrics()).replaceAll('{volume="db"}', "")).toMatch(
      /^\w+_present 1\n\w+_used_bytes \d+\n\w+_free_bytes \d+\n\w+_backup_failed 1\n\w+_backup_timestamp_seconds \d{10}\n$/,
    );
    // as move-volume does it
    await sandbox.node("volumes", "note-backup", "db", "ok", "1700000000");
    expect(await metrics()).toMatch(/_failed\S+ 0\n\S+ 1700000000\n$/);
  });

  it("restarts the agent only for a new volume, continues offering earlier ones, and makes no empty one for one that is missing", async () => {
    const offer = (name: string) =>
      sandbox.node("volumes", "offer", "require", `volume-${name}@nas:${folder}`);

    expect(await offer("a")).toMatchObject({
      code: EXIT_CODES.missingVolume,
      stderr: expect.stringContaining("db is missing on this host"),
    });
    mkdirSync(folder, { recursive: true });
    for (const name of ["a", "a", "b"]) expect((await offer(name)).code).toBe(0);

    expect(sandbox.calls("systemctl")).toHaveLength(2);
    expect(sandbox.read("run/cdktf-mesos-volumes.env")).toBe(
      'MESOS_RESOURCES="cpus:2;mem:6144;shared-volume-a@nas:1;shared-volume-b@nas:1;volume-a@nas:1;volume-b@nas:1"\n',
    );
  });

  it("offers the shares of a volume that it has listed without them", async () => {
    mkdirSync(folder, { recursive: true });
    sandbox.write("etc/cdktf-mesos/volumes/volume-db@nas", "");
    await sandbox.node("volumes", "list-resources");

    await sandbox.node("volumes", "offer", "require", `volume-db@nas:${folder}`);

    expect(sandbox.read("run/cdktf-mesos-volumes.env")).toContain(";shared-volume-db@nas:1;volume-db@nas:1");
  });

  it("refuses a name that another stack holds, or that another agent knows, unless the volume says what to do", async () => {
    const check = async (data: string) => {
      const { code, stderr } = await sandbox.node("volumes", "check-name", "volume-db@nas", folder, data);
      return code === 0 ? "passes" : stderr;
    };
    const offering = (...names: string[]) => {
      const slaves = names.map((name) => ({ resources: { cpus: 1, [name]: 1 } }));
      sandbox.command("curl", `echo '${JSON.stringify({ slaves })}'`);
    };

    sandbox.command("curl", "exit 7");
    expect(await check("empty")).toContain("no master answers");
    offering("volume-db@nas", "volume-db-2@pi", "shared-volume-x@pi");
    expect(await check("empty")).toBe("passes");
    offering("volume-db@pi");
    expect(await check("empty")).toContain("set 'host' of the volume to pi");
    expect(await check("fresh")).toBe("passes");

    await sandbox.node("volumes", "create", folder, "empty", "production");
    await sandbox.node("volumes", "offer", "require", `volume-db@nas:${folder}`);
    for (const data of ["empty", "fresh"])
      expect(await check(data)).toContain("another stack has a volume db");
    expect(await check("kept")).toBe("passes");
    sandbox.write("volumes/home/db/arrived", "");
    expect(await check("empty")).toBe("passes");
  });

  it("deletes no data that another stack has taken over", async () => {
    const remove = (...owner: string[]) =>
      sandbox.node("volumes", "release", "volume-db@nas", folder, "delete", ...owner);
    sandbox.command("curl", "exit 7");
    await sandbox.node("volumes", "create", folder, "empty", "old");
    sandbox.write("volumes/home/db/data/rows", "");
    await sandbox.node("volumes", "create", folder, "kept", "new");

    // The state of an earlier release has no owner.
    for (const owner of [["old"], []])
      expect(await remove(...owner)).toMatchObject({ code: EXIT_CODES.takenVolume });
    expect(existsSync(`${folder}/data/rows`)).toBe(true);
    expect(await remove("new")).toMatchObject({ code: 0, stdout: "" });
    expect(existsSync(folder)).toBe(false);
  });

  it("deletes data only when a stopped task has ended, and does not wait for one that has yet to be updated", async () => {
    const tasks = [
      { id: "db-1", resources: { "volume-db@nas": 1 } },
      { id: "web-1", resources: { "shared-volume-db@nas": 0.001 } },
    ];
    const remove = (fate: string) => sandbox.node("volumes", "release", "volume-db@nas", folder, fate);
    sandbox.write("volumes/home/db/data/rows", "");
    sandbox.write("agent", JSON.stringify({ frameworks: [{ executors: [{ tasks }] }] }));
    sandbox.write("master", JSON.stringify({ frameworks: [{ tasks: tasks.slice(0, 1) }] }));
    sandbox.command(
      "curl",
      'case $* in *:5051/state) cat "$HOME/agent" ;; *10.0.0.20:5050/state) cat "$HOME/master" ;; *) exit 7 ;; esac',
    );

    expect(await remove("delete")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("has not ended"),
    });
    sandbox.write("master", JSON.stringify({ frameworks: [{ tasks }] }));
    expect(await remove("keep")).toMatchObject({ code: 0, stderr: "" });
    expect(existsSync(sandbox.path("volumes/home/db/data/rows"))).toBe(true);
    sandbox.write("agent", "{}");
    expect((await remove("delete")).code).toBe(0);
    expect(existsSync(sandbox.path("volumes"))).toBe(false);
  });
});

describe("scripts around volumes", () => {
  let sandbox: Sandbox;

  let runs = 0;

  beforeEach(() => {
    sandbox = new Sandbox();
    sandbox.write("start.js", programText("start"));
  });
  afterEach(() => sandbox.remove());

  const fill = (...paths: string[]) => fillAs("mesos", ...paths.map((path) => [path, "", "own"]));

  function fillAs(mounter: string, ...mounts: string[][]) {
    for (const index of mounts.keys()) mkdirSync(sandbox.path(`volume-${index + 1}`), { recursive: true });
    const all = mounts.map(([path, subPath, fill]) => ({ path, subPath, fill }) as FilledMount);
    return sandbox.run(
      sandbox.write(`run-${++runs}`, `cd ~ && ${fillCommand(mounter === "wrapper", ...all)}`),
      [],
    );
  }

  it("fill-volumes fills those that are empty, with modes and links, and leaves data alone", async () => {
    sandbox.write("image/my $data/seed", "from the image", 0o640);
    symlinkSync("/etc/seed", sandbox.path("image/my $data/link"));
    chmodSync(sandbox.path("image/my $data"), 0o2750);
    sandbox.write("volume-1/new/half", "of a fill that was cut off");
    mkdirSync(sandbox.path("volume-2/data"), { recursive: true });
    sandbox.write("volume-3/data/.own", "rows");

    expect(await fill("/my $data", "/my $data", "/my $data", "/not/there")).toMatchObject({
      code: 0,
      stderr: "",
    });

    for (const volume of ["volume-1", "volume-2"]) {
      expect(sandbox.read(`${volume}/data/seed`)).toBe("from the image");
      expect(readlinkSync(sandbox.path(`${volume}/data/link`))).toBe("/etc/seed");
      expect(statSync(sandbox.path(`${volume}/data`)).mode & 0o7777).toBe(0o2750);
    }
    const there = ["1/data/half", "3/data/seed", "3/data/.own", "4/data"];
    expect(there.filter((path) => existsSync(sandbox.path(`volume-${path}`)))).toEqual([
      "3/data/.own",
      "4/data",
    ]);
  });

  it.each(["/var/run/app", "/var/run", "/var/file"])(
    "fill-volumes names the volume at %s by its exit code",
    async (path) => {
      sandbox.write("image/var/file", "");
      symlinkSync("/run", sandbox.path("image/var/run"));

      expect((await fill("/var/lib", path)).code).toBe(66);
    },
  );

  it("fill-volumes fills a folder that others have mounted once, also if two start at the same moment", async () => {
    for (const image of ["a", "b"])
      for (const file of "123") sandbox.write(`image/${image}/${image}${file}`, "");
    mkdirSync(sandbox.path("volume-1/data"), { recursive: true });
    const { ino } = statSync(sandbox.path("volume-1/data"));

    const runs = await Promise.all(["/a", "/b"].map((path) => fillAs("mesos", [path, "", "shared"])));

    expect(runs.map(({ code }) => code)).toEqual([0, 0]);
    expect(["a1a2a3", "b1b2b3"]).toContain(readdirSync(sandbox.path("volume-1/data")).sort().join(""));
    expect(statSync(sandbox.path("volume-1/data")).ino).toBe(ino);
  });

  it("fill-volumes finishes a fill that was cut off, and replaces nothing", async () => {
    const ready = `volume-1/ready-${createHash("md5").update("\n").digest("hex")}`;
    for (const file of ["rest", "taken"]) sandbox.write(`${ready}/${file}`, "from the image");
    sandbox.write("volume-1/data/taken", "rows");

    expect((await fill("/data")).code).toBe(0);

    expect(["rest", "taken"].map((file) => sandbox.read(`volume-1/data/${file}`))).toEqual([
      "from the image",
      "rows",
    ]);
    expect(existsSync(sandbox.path(ready))).toBe(false);
  });

  it("fill-volumes lets an empty folder of an image set the mode of a shared volume only once", async () => {
    const modeAfter = async (mode: number, use: string) => {
      mkdirSync(sandbox.path(`image/${mode}`), { recursive: true });
      chmodSync(sandbox.path(`image/${mode}`), mode);
      await fillAs("mesos", [`/${mode}`, "", use]);
      return (statSync(sandbox.path("volume-1/data")).mode & 0o777).toString(8);
    };

    expect([
      await modeAfter(0o777, "shared"),
      await modeAfter(0o700, "shared"),
      await modeAfter(0o700, "own"),
    ]).toEqual(["777", "777", "700"]);
  });

  it("fill-volumes creates and fills a subPath, follows links within the image, and none in the volume", async () => {
    sandbox.write("image/run/app/seed", "from the image");
    mkdirSync(sandbox.path("image/var"));
    symlinkSync("/run", sandbox.path("image/var/run"));
    mkdirSync(sandbox.path("outside"));

    expect((await fillAs("wrapper", ["/var/run/app", "my $app/run", "shared"])).code).toBe(0);
    expect(sandbox.read("volume-1/data/my $app/run/seed")).toBe("from the image");
    symlinkSync(sandbox.path("outside"), sandbox.path("volume-1/data/link"));
    expect((await fillAs("wrapper", ["/var/run/app", "link/run", "shared"])).code).toBe(33);
    expect(readdirSync(sandbox.path("outside"))).toEqual([]);
  });

  it("fill-volumes makes no new data for a volume that has had some", async () => {
    await fill("/data");
    rmdirSync(sandbox.path("volume-1/data"));

    expect((await fill("/data")).code).toBe(97);
  });
});
