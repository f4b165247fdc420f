import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import type { Context, Remote } from "../../../machines/agent/copy/system/local-end";
import { streamOf } from "../../../client/cluster/ssh/stream";
import { loadProgram } from "../../../cli/commands/cp/index";
import { testWith } from "../../rootfs/test-with";
import { fromConda } from "../../support/conda";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const { program, copyFromAgent, copyToAgents } = loadProgram();
const { directory, remove } = temporaryDirectory();
afterAll(remove);

let [here, warnings] = ["", [] as string[]];
beforeEach(() => {
  [here, warnings] = [fs.mkdtempSync(join(directory, "case-")), []];
  sh(
    "mkdir -p volume/data/site site/inner back outside; echo old >volume/data/site/a; echo new | tee site/{a,inner/b}",
  );
});

const sh = (line: string) => execFileSync("bash", ["-ec", line], { cwd: here, encoding: "latin1" });
const archive = (line: string) => Readable.from([Buffer.from(sh(line), "latin1")]);
const state = (folder: string) =>
  sh(`cd ${folder}; find . -printf '%p %y %m %l\\n' -type f -exec cksum {} + | LC_ALL=C sort`);

const connect: Context["connect"] = (host, line) =>
  streamOf(host, spawn("sh", ["-c", line.replace(/^sudo/, "exec")]));

function context(changes?: Partial<Context>): Context {
  const nothing = () => undefined;
  return {
    program,
    connect,
    flags: {},
    warn: (text) => warnings.push(text),
    see: nothing,
    committing: nothing,
    ...changes,
  };
}

function volume(path: string, view = {}): Remote {
  return {
    host: "agent",
    path,
    place: { folder: `${here}/volume`, mount: { path: "/", subPath: "" }, others: [], ...view },
  };
}

const remote = (one: string | Remote) => (typeof one === "string" ? volume(one) : one);
const push = (from: string | Readable, to: string | Remote, changes?: Partial<Context>) =>
  copyToAgents(typeof from === "string" ? `${here}/${from}` : from, [remote(to)], context(changes));
const pull = (from: string | Remote, to: string, changes?: Partial<Context>) =>
  copyFromAgent(remote(from), `${here}/${to}`, context(changes));

async function refuses(copy: () => Promise<void>, message: string): Promise<void> {
  const before = state(".");
  await expect(copy()).rejects.toThrow(message);
  expect(state(".")).toBe(before);
}

const ODD = String.raw`cd site; long=$(printf 'n%.0s' {1..120}); mkdir $long empty; touch -- $'a\nb' $'\xff' ü '$(id) *' -rf $long/$long
  ln -s /$long link; ln a hard; seq 100000 >large; chmod 700 large empty; touch -d @1000 a`;

describe("a copy", () => {
  testWith("micromamba", "works before a cluster's upgrade, on the Node 12 of Ubuntu 22.04", async () => {
    const env = {
      HOME: here,
      PATH: `${dirname(fromConda("node-12", "nodejs=12.22", "node"))}:${process.env.PATH}`,
    };
    const old: Context["connect"] = (host, line) =>
      streamOf(host, spawn("sh", ["-c", line.replace(/^sudo/, "exec")], { env }));
    sh(ODD);
    await push("site", "/", { connect: old });
    await pull("/site", "back", { connect: old });

    expect(state("back/site")).toBe(state("volume/data/site"));
    expect(sh("cat back/site/inner/b")).toBe("new\n");
  });

  it("keeps contents, odd names, links, modes and times in both directions", async () => {
    sh(ODD);
    await push("site", "/");
    await pull("site", "back");
    expect([state("volume/data/site"), state("back/site")]).toEqual([state("site"), state("site")]);
    expect([sh("stat -c %Y:%h back/site/a"), warnings]).toEqual(["1000:2\n", []]);
  });

  it.each(["--format=gnu", "--format=pax --gzip"])(
    "reads an archive of tar %s, and writes one that tar reads",
    async (flags) => {
      sh(ODD);
      await push(archive(`tar -c ${flags} site/inner/b site`), "/");
      const file = fs.createWriteStream(`${here}/out.tar`);
      await copyFromAgent(volume("site"), file, context()).finally(() => file.end());
      sh("tar -xpf out.tar -C back");
      expect(state("back/site")).toBe(state("site"));
    },
  );

  it("follows links within the volume, and the last one only with -L", async () => {
    sh(`echo private >outside/a; ln -s $PWD/outside volume/data/out; ln -s ../../site/a volume/data/up`);
    await refuses(() => pull("out/a", "back"), "does not exist");
    await refuses(() => push("site/a", "out/"), "does not exist");
    await pull("up", "back/link");
    await pull("up", "back", { flags: { followLink: true } });
    expect(sh("readlink back/link; cat back/up")).toBe("../../site/a\nold\n");
  });

  it("does not write through a link in the local target", async () => {
    sh("ln -s ../outside back/site");
    await refuses(() => pull("/.", "back"), "a folder cannot replace the link");
  });

  it.each([
    ["ends between two files", "tar -c site/a site/inner | head -c 1024", "incomplete"],
    ["ends within a file", "tar -c site/a | head -c 514", "incomplete"],
    ["is text", "seq 1000", "no tar archive"],
    ["leads upwards", "tar -cP site/a site/../back", "leads out of the target"],
    ["writes through its own link", "ln -s $PWD/site link; tar -c link link/a", "already has a link"],
  ])("refuses an archive that %s", async (_, line, message) => {
    const input = archive(line);
    await refuses(() => push(input, "/"), message);
  });

  it("changes nothing here if the connection ends after the last file, and makes tar fail too", async () => {
    const cut: Context["connect"] = (host, line) => connect(host, `${line} | sed '$d'`);
    await refuses(() => pull("site", ".", { connect: cut }), "broke off");
    const file = fs.createWriteStream(`${here}/out.tar`);
    await expect(
      copyFromAgent(volume("site"), file, context({ connect: cut })).finally(() => file.end()),
    ).rejects.toThrow("broke off");
    expect(spawnSync("tar", ["-tf", `${here}/out.tar`]).status).toBe(2);
  });

  it("puts the old files back if a rename fails", async () => {
    const committing = () => sh("mkdir volume/data/site/inner");
    await expect(push("site", "/", { committing })).rejects.toThrow("a folder was created there");
    expect(sh("cd volume/data/site; ls -A; cat a")).toBe("a\ninner\nold\n");
  });

  it("removes the stage of a killed copy", async () => {
    const committing = () => sh("stage=$(echo volume/data/site/.cdktf*); kill -KILL ${stage##*-}");
    await expect(push("site", "/", { committing })).rejects.toThrow("SIGKILL");
    await push("site", "/");
    expect(state("volume/data/site")).toBe(state("site"));
  });

  it("changes no target if one refuses, and writes a shared one once", async () => {
    sh("mkdir -p volume/data/other/site/a");
    const toBoth = (path: string) => copyToAgents(`${here}/site`, [volume("/"), volume(path)], context());
    await refuses(() => toBoth("other"), "a file cannot replace the folder");
    await toBoth("/");
    expect(state("volume/data/site")).toBe(state("site"));
  });

  it("sees a volume as its stopped task would", async () => {
    const view = { mount: { path: "/srv/www", subPath: "site" }, others: ["/srv/www/inner"] };
    sh("ln -s /srv/www/a volume/data/site/link");
    await push("site/a", volume("/srv/www/link", view));
    expect(sh("cat volume/data/site/a")).toBe("new\n");
    await refuses(() => push("site/.", volume("/srv/www", view)), "in another mount");
    await refuses(() => pull(volume("/srv/www/..", view), "back"), "outside its volume");
  });

  it.each([
    ["mix two databases", "touch {,volume/data/}site/PG_VERSION", "would mix"],
    ["leave an old journal", "echo 1 | tee site/x.sqlite volume/data/site/x.sqlite{,-wal}", "old journal"],
    ["hide that a volume is lost", "rm -r volume/data; touch volume/filled", "has lost its data"],
  ])("does not %s", async (_, line, message) => {
    sh(line);
    await refuses(() => push("site", "/"), message);
  });

  it("mixes two folders of LevelDB in neither direction, except with --force", async () => {
    sh("touch site/MANIFEST-000002 volume/data/site/MANIFEST-000007");
    await refuses(() => push("site", "/"), "would mix");
    await refuses(() => pull("site", "."), "would mix");
    await pull("site", ".", { flags: { force: true } });
    expect(sh("cat site/a")).toBe("old\n");
  });

  it("downloads no SQLite file beside the log of an earlier download", async () => {
    sh("echo 1 | tee {,volume/data/}site/x.db{,-wal}");
    await pull("site", ".");
    sh("rm volume/data/site/x.db-wal");
    await refuses(() => pull("site", "."), "old journal");
  });

  it("takes SQLite only with its write-ahead log, unless that is empty", async () => {
    sh("echo 1 | tee {,volume/data/}site/x.db{,-wal}");
    await refuses(() => push("site/x.db", "/"), "may lack its newest changes");
    await refuses(() => pull("site/x.db", "back"), "may lack its newest changes");
    await pull("site", "back");
    await pull("site/x.db", "back/forced", { flags: { force: true } });
    sh(": >volume/data/site/x.db-wal");
    await pull("site/x.db", "back");
    expect(sh("cd back; echo * site/*")).toBe("forced site x.db site/a site/x.db site/x.db-wal\n");
  });
});

describe("a copy with --replace", () => {
  const flags = { replace: true, archive: true };

  it.each([
    ["a folder", () => "site", "/", "site"],
    ["an archive", () => archive("tar -cC site ."), "/site", "site"],
    ["all of a volume", () => "site/.", "/", ""],
  ])("of %s leaves no old file in the target, and keeps them all", async (_, from, to, folder) => {
    sh(`touch {,volume/data/}site/PG_VERSION volume/data/site/fresh; chmod 700 site; ${ODD}`);
    const [before, kept] = [state(`volume/data/${folder}`), [] as string[]];
    await push(from(), to, { flags, keeping: (_, path) => kept.push(path) });
    expect(state(`volume/data/${folder}`)).toBe(state("site"));
    expect(kept.map(state)).toEqual([before]);
    expect(sh("ls -A volume")).toMatch(/^data\nreplaced-[\d-]+\n$/);
  });

  it.each([
    ["tar -cC site a inner | head -c 1024", "incomplete"],
    ["tar -cC back .", "the source is empty"],
    ["touch site/postmaster.pid; tar -cC site .", "PostgreSQL still runs"],
  ])("refuses the output of %s", async (line, message) => {
    const input = archive(line);
    await refuses(() => push(input, "/site", { flags }), message);
  });

  it("refuses a file", () => refuses(() => push("site/a", "/site", { flags }), "copy a file without it"));
});

(process.getuid?.() === 0 ? describe : describe.skip)("a copy into a container without programs", () => {
  let task: ChildProcess;
  beforeEach(async () => {
    const line = `mkdir root; mount -t tmpfs -o size=1m tmpfs root; mkdir root/data; mount --bind volume/data/site root/data; echo old >root/a
      exec perl -e 'chroot "root"; $) = 99; $> = 1234; syswrite STDOUT, 1; <STDIN>'`;
    const child = (task = spawn("unshare", ["--mount", "sh", "-ec", line], { cwd: here }));
    await once(child.stdout, "data");
  });
  afterEach(() => task.kill());
  const container = (path: string) => ({
    host: "agent",
    path,
    place: { finder: ["echo", `/proc/${task.pid}`], volumes: [`${here}/volume`] },
  });
  const inside = (line: string) => sh(`cd /proc/${task.pid}/root; ${line}`);

  it("gives new files to the task, or with -a to their owner, and warns outside of volumes", async () => {
    sh("chown 7:8 site/a; chmod 4755 site/a");
    await push("site/a", container("/b"));
    await push("site/a", container("/data"));
    await push("site/a", container("/data/c"), { flags: { archive: true } });
    expect(inside("stat -c %u:%g:%a b data/a data/c")).toBe("1234:99:755\n0:0:755\n7:8:4755\n");
    expect(warnings).toEqual(['"/b" is not in a volume, so the copy is lost when the task restarts']);
  });

  it.each([
    ["2M", "no space left"],
    ["20M", "to spare"],
  ])("keeps the old file if %s do not fit", async (size, message) => {
    sh(`truncate -s ${size} large`);
    await expect(push("large", container("/a"))).rejects.toThrow(message);
    expect(inside("ls -A; cat a")).toBe("a\ndata\nold\n");
  });

  it("writes into a running database only with --force, and warns when it reads one", async () => {
    sh("touch volume/data/site/PG_VERSION");
    await refuses(() => push("site/a", container("/data")), "database of a running task");
    await refuses(() => push("site/a", "/site"), "database of a running task");
    await push("site/a", container("/data"), { flags: { force: true } });
    await pull(container("/data"), "back");
    expect([sh("cat back/data/a"), warnings]).toEqual(["new\n", [expect.stringContaining("inconsistent")]]);
  });

  it("replaces no folder that the task uses, even with --force", async () => {
    const flags = { replace: true, force: true };
    await refuses(() => push("site/.", container("/data"), { flags }), "stop the service first");
    await refuses(() => push("site/.", "/", { flags }), "a running task uses");
  });

  it("lets the task read a private file that replaces one of root", async () => {
    sh("chmod 600 site/a");
    await push("site/a", container("/a"));
    expect(inside("stat -c %u:%a a")).toBe("1234:600\n");
  });

  it("makes two files of a hard link that would cross mounts", async () => {
    sh("mkdir site/data; ln site/a site/data/a");
    await push("site/.", container("/"));
    expect(inside("cat a data/a")).toBe("new\nnew\n");
  });

  it("cleans the volume if the task ends meanwhile", async () => {
    const committing = () => sh(`kill ${task.pid}; while [ -e /proc/${task.pid}/root ]; do sleep 0.01; done`);
    await refuses(() => push("site/.", container("/data"), { committing }), "the task has ended");
  });
});
