import type { ContainerStart } from "../../lib/contracts/container-spec";
import { IS_ROOT, printed, TestContainer } from "./test-container";
import * as fs from "node:fs";

const OWN = "volume/data/services/web";

let container: TestContainer;
const path = (name: string) => container.path(name);
const read = (name: string) => container.read(name);
const write = (name: string, content = "") => container.write(name, content);
const tmpfs = (path: string) => ({ kind: "tmpfs", path, mode: "1777" }) as const;

beforeEach(() => (container = new TestContainer(OWN, "outside")));
afterEach(() => container.remove());

/** @param others folders of the volume, by their paths in the container */
function start(
  declared: string[],
  script: string,
  others: Record<string, string> = {},
  spec: ContainerStart = {},
) {
  const volumes = Object.entries({ "/.image-volumes": "services/web", ...others }).map(
    ([inside, folder]) => ({
      path: inside,
      folder: path("volume/data"),
      subPath: `/${folder}`,
    }),
  );
  const image = { Volumes: Object.fromEntries(declared.map((one) => [one, {}])) };
  return container.start({ spec: { volumes, ...spec }, image }, script);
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
      start([], "ls -A", {}, { mounts: [tmpfs("/tmp"), { kind: "volume", path: "/.image-volumes" }] }),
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
    const run = (command: string) => start([], command, {}, { imageVolumes: { undeclared: "/db" } });

    expect(run("echo kept >db/index")).toEqual(printed(""));
    expect(fs.readFileSync(path(`${OWN}/db/index`), "utf8")).toBe("kept\n");
  });

  it("yields to a mount at its path, also behind a link, and is kept within a tmpfs", () => {
    fs.symlinkSync("/run", path("image/linked"));
    const spec = { mounts: [tmpfs("/run")], imageVolumes: { unkept: ["/code"] } };

    const volumes = ["/code", "/db", "/linked", "/linked/state"];
    expect(start(volumes, "touch db/row run/pid run/state/row", { "/db": "named" }, spec)).toEqual(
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

    expect(start(["/db"], "", {}, { volumes: [] })).toEqual(lost("/db"));
    expect(start(["/", "/etc", "/file", "/sys/fs/cgroup"], "")).toEqual(lost("/", "/etc", "/file"));
  });

  describe("in a guarded task", () => {
    const GUARDED = { imageVolumes: { isGuarded: true } } as const;
    const STATELESS = { ...GUARDED, volumes: [] };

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
      const spec = {
        ...STATELESS,
        imageVolumes: { isGuarded: true as const, unkept: ["/cache"] },
        mounts: [tmpfs("/srv")],
      };
      const volumes = ["/cache", "/srv/state", "/sys/fs/cgroup", "/tmp", "/run", "/var/run/db"];

      expect(start(volumes, "echo started", {}, spec)).toMatchObject({ status: 0, stdout: "started\n" });
      expect(start(["/db"], "echo started", {}, GUARDED)).toEqual(printed("started\n"));
    });
  });

  it("is locked while its task runs", () => {
    expect(start(["/db"], 'flock --nonblock "$top"/volume/lock-* true || echo locked')).toEqual(
      printed("locked\n"),
    );
  });
});
