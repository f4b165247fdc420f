import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { shipped } from "./sandbox";

/** Runs the steps of the agent in a new copy of the image, and then the test's script in the container's root. */
const START = `set -euo pipefail
for name in in-root mounts volume-mounts image-volumes; do source "$1/$name.sh"; done
top=$PWD root=$(mktemp -d "$PWD/root-XXXX")
cp --archive image/. "$root"
cd sandbox
add_image_volumes "$root" "$2"
if [[ -n $CDKTF_MESOS_VOLUMES ]]; then mount_volumes "$root" "$CDKTF_MESOS_VOLUMES"; fi
if [[ -n \${CDKTF_MESOS_MOUNTS:-} ]]; then mount_for_task "$root" 0:0; fi
cd "$root"
eval "$3"`;

const IS_ROOT = process.getuid?.() === 0;
const OWN = "volume/data/services/web";

let directory: string;
const path = (name: string) => join(directory, name);
const read = (name: string) => fs.readFileSync(path(name), "utf8");
const printed = (stdout: string) => ({ status: 0, stdout, stderr: "" });

beforeEach(() => {
  directory = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-image-volumes-")));
  for (const name of ["image", "sandbox", OWN, "outside"]) fs.mkdirSync(path(name), { recursive: true });
});
afterEach(() => fs.rmSync(directory, { recursive: true }));

function write(name: string, content = ""): void {
  fs.mkdirSync(dirname(path(name)), { recursive: true });
  fs.writeFileSync(path(name), content);
}

/** @param others folders of the volume, by their paths in the container */
function start(volumes: string[], script: string, others: Record<string, string> = {}, env = {}) {
  const lines = Object.entries({ "/.image-volumes": "services/web", ...others }).map(([inside, folder]) =>
    ["RW", path("volume/data"), `/${folder}`, inside].join("\t"),
  );
  const args = [shipped("machine/rootfs/agent/opt/cdktf-mesos/lib"), volumes.join("\n"), script];
  const { status, stdout, stderr } = spawnSync(
    "unshare",
    [...(IS_ROOT ? [] : ["--map-root-user"]), "--mount", "bash", "--norc", "-c", START, "start", ...args],
    {
      cwd: directory,
      env: { PATH: process.env.PATH, CDKTF_MESOS_VOLUMES: lines.join("\n"), ...env },
      encoding: "utf8",
    },
  );
  return { status, stdout, stderr };
}

describe("the VOLUME of an image on its agent", () => {
  it("starts with the image's files, owner and mode, and then keeps the task's changes", () => {
    write("image/db/.first", "image\n");
    fs.chmodSync(path("image/db"), 0o700);
    if (IS_ROOT) fs.chownSync(path("image/db"), 999, 999);

    const first = "stat -c %u:%a db; cat db/.first; rm db/.first; touch db/row new/row";
    expect(start(["/db", "/new"], first)).toEqual(printed(`${IS_ROOT ? 999 : 0}:700\nimage\n`));
    expect(start(["/db", "/new"], "ls -A; find db new -type f")).toEqual(
      printed("db\nnew\ndb/row\nnew/row\n"),
    );
  });

  it("leaves no trace in an image without one", () => {
    expect(
      start(
        [],
        "ls -A",
        {},
        { CDKTF_MESOS_MOUNTS: "tmpfs\t-\tmode=1777\t/tmp\nvolume\tv1\t-\t/.image-volumes" },
      ),
    ).toEqual(printed("tmp\n"));
  });

  it("preserves the mounts within it, also one whose folder lies in its own", () => {
    write("image/html/lib/code", "code ");
    write("volume/data/content/theme", "theme ");
    write(`${OWN}/html/lib/uploads/photo`, "photo");
    const others = { "/html/content": "content", "/html/lib/uploads": "services/web/html/lib/uploads" };

    expect(start(["/html"], "cat html/{lib/code,content/theme,lib/uploads/photo}", others)).toEqual(
      printed("code theme photo"),
    );
  });

  it("hides no data of a volume around it, and stays where it has begun", () => {
    write("volume/data/outer/live/row", "live ");
    write("image/srv/new/row", "image");
    const run = () => start(["/srv/live", "/srv/new"], "cat srv/{live,new}/row", { "/srv": "outer" });

    expect(run()).toEqual(printed("live image"));
    write("volume/data/outer/new/row", "later");
    expect(run()).toEqual(printed("live image"));
  });

  it("is kept at a path that only the task's definition names", () => {
    const run = (command: string) => start([], command, {}, { CDKTF_MESOS_KEPT_VOLUME: "/db" });

    expect(run("echo kept >db/index")).toEqual(printed(""));
    expect(fs.readFileSync(path(`${OWN}/db/index`), "utf8")).toBe("kept\n");
  });

  it("yields to a mount at its path, also behind a link, and is kept within a tmpfs", () => {
    fs.symlinkSync("/run", path("image/linked"));
    const env = { CDKTF_MESOS_MOUNTS: "tmpfs\t-\tmode=1777\t/run", CDKTF_MESOS_UNKEPT_VOLUMES: "/code" };

    const volumes = ["/code", "/db", "/linked", "/linked/state"];
    expect(start(volumes, "touch db/row run/pid run/state/row", { "/db": "named" }, env)).toEqual(
      printed(""),
    );
    expect(fs.readdirSync(path(OWN))).toEqual([".filled", "linked"]);
    expect(fs.readdirSync(path(`${OWN}/linked`), { recursive: true })).toEqual(["state", "state/row"]);
  });

  it("takes paths as text, and follows no link out of the image or the volume", () => {
    const odd = "/-a b/$(touch taken)*']";
    write(`image${odd}/file`, "odd");
    write("outside/private");
    fs.symlinkSync(path("outside"), path("image/out"));
    write("image/db/inner/file");
    write(`${OWN}/db/row`);
    for (const name of ["db/inner", "swapped"]) fs.symlinkSync(path("outside"), path(`${OWN}/${name}`));

    expect(start([odd, "/db", "/out"], "")).toEqual(printed(""));
    expect(start(["/swapped/in"], "")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("symbolic link"),
    });
    expect(read(`${OWN}${odd}/file`)).toBe("odd");
    expect(["outside", `${OWN}/out`, "sandbox"].map((name) => fs.readdirSync(path(name)))).toEqual([
      ["private"],
      [],
      [],
    ]);
  });

  it("is named in the log if it is not kept", () => {
    write("image/file");
    const lost = (...paths: string[]) => ({
      ...printed(""),
      stderr: paths
        .map((one) => `the image's VOLUME '${one}' is not kept: its data is lost when this task ends\n`)
        .join(""),
    });

    expect(start(["/db"], "", {}, { CDKTF_MESOS_VOLUMES: "" })).toEqual(lost("/db"));
    expect(start(["/", "/etc", "/file", "/sys/fs/cgroup"], "")).toEqual(lost("/", "/etc", "/file"));
  });

  describe("in a guarded task", () => {
    const GUARDED = { CDKTF_MESOS_GUARDS_VOLUMES: "yes" };
    const STATELESS = { ...GUARDED, CDKTF_MESOS_VOLUMES: "" };

    it("ends the start with the fix if it is not kept", () => {
      const refused = (fix: string) => ({ status: 1, stdout: "", stderr: expect.stringContaining(fix) });

      expect(start(["/db"], "echo started", {}, STATELESS)).toEqual(
        refused("'/db' would lose its data at each restart; set keepImageVolumes to true"),
      );
      expect(start(["/etc"], "echo started", {}, GUARDED)).toEqual(
        refused("mount volumes at the folders with data"),
      );
    });

    it("lets it start if it is kept, disposable, temporary or in a tmpfs", () => {
      const env = {
        ...STATELESS,
        CDKTF_MESOS_UNKEPT_VOLUMES: "/cache",
        CDKTF_MESOS_MOUNTS: "tmpfs\t-\tmode=1777\t/srv",
      };
      const volumes = ["/cache", "/srv/state", "/sys/fs/cgroup", "/tmp", "/run", "/var/run/db"];

      expect(start(volumes, "echo started", {}, env)).toMatchObject({ status: 0, stdout: "started\n" });
      expect(start(["/db"], "echo started", {}, GUARDED)).toEqual(printed("started\n"));
    });
  });

  it("is locked while its task runs", () => {
    expect(start(["/db"], 'flock --nonblock "$top"/volume/lock-* true || echo locked')).toEqual(
      printed("locked\n"),
    );
  });
});
