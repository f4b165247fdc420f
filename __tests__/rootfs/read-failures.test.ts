import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";

import { keepStateCall } from "../../client/cluster/state-copy/keep-state";
import { NodeSandbox } from "./node-sandbox";
import { shipped } from "./sandbox";

const FAILED = { code: 1, stderr: expect.stringContaining("Input/output error") };
const PATHS =
  /\/(?:opt\/cdktf-mesos|etc\/cdktf-mesos|etc\/systemd|var\/lib\/cdktf-mesos|run\/(?:cdktf-)?mesos)/g;

let box: NodeSandbox;

beforeEach(() => {
  box = new NodeSandbox("agent", "host");
  box.settings();
});
afterEach(() => box.remove());

/** Makes a program fail whenever its arguments have a text. */
function fail(program: string, text = "", code = 1): void {
  const failure = `echo '${program}: Input/output error' >&2; exit ${code}`;
  box.command(
    program,
    `if [[ $* == *'${text}'* ]]; then ${failure}; fi; PATH=\${PATH#*:} exec ${program} "$@"`,
  );
}

/** Installs files of a feature, with their paths in the sandbox. */
function install(feature: string, folder: string, ...files: string[]): void {
  for (const file of files) {
    const text = readFileSync(shipped(`machines/scripts/${feature}/${file}`), "utf8");
    box.write(`${folder}/${file}`, text.replace(PATHS, `${box.directory}$&`), 0o755);
  }
}

describe("keep-state", () => {
  const STATES = "var/lib/cdktf-mesos/states";
  const HEADER = `2 lineage 5 ${"a".repeat(64)}`;

  function run(...args: string[]) {
    const env = { PATH: `${box.path("bin")}:${process.env.PATH}`, KEEP_STATE_ROOT: box.directory };
    const { input } = keepStateCall("demo", args);
    const { status, stderr } = spawnSync("bash", ["-s", "--", "demo", ...args], { input, env });
    return { code: status, stderr: String(stderr) };
  }

  beforeEach(() => {
    mkdirSync(box.path("root"), { recursive: true });
    box.write("etc/cdktf-mesos/node.env", 'CLUSTER_NAME="demo"\n');
    box.write(`${STATES}/app.copy`, `${HEADER}\nstate\n`);
    box.write(`${STATES}/closed`, "gone\n");
  });

  // Not even root can read a folder as a file.
  it.each([
    ["etc/cdktf-mesos/node.env", "claim"],
    [`${STATES}/app.copy`, "put app token 1 header"],
    [`${STATES}/app.copy`, "begin_plain app lineage 1 0 token me false"],
    [`${STATES}/closed`, "begin_plain preview gone 1 0 token me false"],
    [`${STATES}/closed`, "drop app lineage"],
    [`${STATES}/closed`, "report"],
  ])("does not take an unreadable %s for missing in: %s", (file, action) => {
    rmSync(box.path(file));
    mkdirSync(box.path(file));

    expect(run(...action.split(" "))).toEqual({ code: 1, stderr: expect.stringContaining("Is a directory") });
  });

  it("replaces an unreadable copy whose version is known", () => {
    box.write(`${STATES}/app.version`, `${HEADER}\n`);
    fail("grep", "app.copy", 2);

    expect([1, 2].map((seen) => run("put", "app", "token", `${seen}`, HEADER).code)).toEqual([3, 0]);
  });
});

describe("volumes", () => {
  beforeEach(() => {
    install("volumes", "opt/cdktf-mesos", "bin/volumes", "lib/volume-disks.sh", "lib/volume-status.sh");
    box.command("curl", "exit 7");
    box.write("db/data/rows", "rows");
  });

  it("does not take data that it cannot list for a new volume", async () => {
    fail("ls");

    expect(await box.node("volumes", "create", box.path("db"), "empty")).toMatchObject(FAILED);
  });

  it.each([
    ["volume-owners", 85],
    ["held-volumes", 1],
  ])("deletes no data if its file in %s is cut off", async (folder, code) => {
    box.write(`etc/cdktf-mesos/${folder}/db`, "");

    expect((await box.node("volumes", "release", "volume-db", box.path("db"), "delete", "me")).code).toBe(
      code,
    );
    expect(box.read("db/data/rows")).toBe("rows");
  });
});

describe("volume-data", () => {
  const run = (action: string, ...args: string[]) => box.node("volume-data", action, box.path("db"), ...args);

  beforeEach(() => {
    install("backups", "opt/cdktf-mesos", "bin/volume-data");
    box.write("db/data/app.db", "old");
    box.write("db/incoming/app.db", "new");
    box.write(`run/cdktf-mesos-volumes/${box.path("db").replaceAll("/", "-")}`, "restore");
    box.command("sync", "");
  });

  it("replaces no data if it cannot see the mounts", async () => {
    fail("findmnt");

    expect(await run("switch", "restore", "incoming", "old", "")).toMatchObject(FAILED);
    expect(box.read("db/data/app.db")).toBe("old");
  });

  it("does not overwrite an identity that it cannot read", async () => {
    box.write("db/.cdktf-mesos-identity", "0123456789abcdef empty\n");
    fail("cat", "-identity");

    expect(await run("identity")).toMatchObject(FAILED);
  });

  it("does not overwrite a list of databases that it cannot read", async () => {
    box.write("db/.cdktf-mesos-databases", "./wiped/\n");
    box.program("opt/cdktf-mesos/bin/volumes", "echo db ok");
    box.command("curl", "echo '{}'");
    fail("cat", "-databases");

    expect((await run("stream", "volume-db")).code).toBe(0);
    expect(box.read("db/.cdktf-mesos-databases")).toBe("./wiped/\n");
  });
});

describe("the router's scripts", () => {
  const ROOT = "opt/cdktf-mesos/router";

  beforeEach(() => {
    cpSync(shipped("machines/scripts/router/lib"), box.path(ROOT, "lib"), { recursive: true });
    install("router", ROOT, "bin/accept-routes", "bin/remove-router", "lib/router.sh", "lib/packages.sh");
    box.write("etc/cdktf-mesos/router/settings.json", "{}");
  });

  it.each([".routes[]", ".user |"])("accept no routes if jq fails to read %s", async (filter) => {
    const routes = [{ host: "a.lan", path: "/", port: 80, user: "admin", certificate: "none" }];
    const upload = box.write("upload", JSON.stringify({ routes }));
    const secrets = box.write("secrets", '{"route-1-password":"eA=="}');
    const accept = () => box.run(box.path(ROOT, "bin/accept-routes"), ["web", upload, secrets]);
    expect((await accept()).stdout).toContain('"login":');

    fail("jq", `output ${filter}`);

    expect(await accept()).toMatchObject({ ...FAILED, stdout: "" });
  });

  it("delete no certificates that they could not hand over", async () => {
    box.write("etc/cdktf-mesos/router/link", box.path("link"));
    const certificates = box.write("var/lib/cdktf-mesos/router/certificates", "chain");
    box.command("systemctl", "");
    fail("cat", "/certificates");

    expect(await box.run(box.path(ROOT, "bin/remove-router"), [])).toMatchObject(FAILED);
    expect(existsSync(certificates)).toBe(true);
  });
});
