/** The real command, npm and git, on small packages whose program only reports its calls. The drill `everyday-upgrade` has real ones. */
import { execFileSync, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { macosPath } from "../../../../development/macos/macos-path";

const COMMAND = join(__dirname, "../../../../tools/bin/cdktf-mesos.js");
const PROGRAM = "tools/bin/cdktf-mesos.js";
const CLUSTER = { name: "blog", isImported: false };

let parent: string;
beforeEach(() => {
  parent = fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-upgrade-"));
  write("gitconfig", "[user]\nname = Test\nemail = test@example.com\n");
});
afterEach(() => fs.rmSync(parent, { recursive: true }));

const inFolder = (folder: string, more = {}) => ({
  cwd: join(parent, folder),
  encoding: "utf8" as const,
  stdio: "pipe" as const,
  env: {
    PATH: process.env.PATH,
    HOME: parent,
    GIT_CONFIG_GLOBAL: join(parent, "gitconfig"),
    npm_config_offline: "true",
    npm_config_update_notifier: "false",
    ...more,
  },
});
const shell = (folder: string, line: string) => execFileSync("bash", ["-euc", line], inFolder(folder)).trim();
const read = (file: string) => fs.readFileSync(join(parent, file), "utf8");
const installed = (folder = "blog") => shell(folder, "node_modules/.bin/cdktf-mesos");
const allFiles = () =>
  shell(
    "blog",
    "find . '(' -name .git -o -name known-stacks ')' -prune -o -type f -exec cksum {} + -o -printf '%p %l\\n' | sort",
  );

function write(file: string, content: string | object): void {
  fs.mkdirSync(dirname(join(parent, file)), { recursive: true });
  fs.writeFileSync(join(parent, file), typeof content === "string" ? content : JSON.stringify(content), {
    mode: 0o755,
  });
}

/** @param event such as `fail-synth` or `stop-synth` */
function upgrade(args: string[], event = "") {
  const { status, stdout, stderr } = spawnSync(
    COMMAND,
    ["upgrade", "--auto-approve", ...args],
    inFolder("blog", { EVENT: event, PATH: macosPath(parent) }),
  );
  return { status, output: stdout + stderr };
}

/** Commits a build of the package in `source`. */
function release(build: string, manifest: object = {}): void {
  write("source/package.json", {
    name: "cdktf-mesos",
    version: "0.3.0",
    bin: { "cdktf-mesos": PROGRAM },
    ...manifest,
  });
  write("source/tools/package.json", {
    name: "cdktf-mesos-tools",
    version: "0.3.0",
    bin: { "cdktf-mesos": "bin/cdktf-mesos.js" },
  });
  write("source/CHANGELOG.md", `## Unreleased\n### Breaking\n- change of ${build}\n## 0.3.0\n`);
  write("source/.gitignore", "node_modules\ncdktf.out\n");
  const stop = '[ "$EVENT" != "stop-$1" ] || { kill $PPID; exec sleep 600; }';
  write(`source/${PROGRAM}`, `#!/bin/sh\necho ${build} "$@"\n${stop}\n[ "$EVENT" != "fail-$1" ]\n`);
  shell("source", `touch README.md LICENSE; git init -q; git add .; git commit -qm ${build}`);
}

function addProgram(): void {
  write("blog/cdktf.json", { app: "false" });
  write("blog/cdktf.out/stacks/blog/cdk.tf.json", { "//": { mesos: { "blog/Mesos": CLUSTER } } });
  write("blog/terraform.blog.tfstate", "state");
}

describe("a project with both packages in vendor/", () => {
  beforeEach(() => {
    release("old", { bin: undefined });
    addProgram();
    write("blog/package.json", { scripts: { mine: "true" } });
    shell(
      "blog",
      "mkdir vendor; npm pack ../source ../source/tools --pack-destination vendor; npm install ./vendor/*",
    );
  });

  it("gets one package, even of the same version number, and then deploys", () => {
    release("new");

    expect(upgrade(["../source", "--var", "a=b"])).toEqual({
      status: 0,
      output: expect.stringMatching(
        /- change of new\n.*new deploy --auto-approve --var=a=b\n.*new renew --dry-run --quiet\n/s,
      ),
    });
    expect(JSON.parse(read("blog/package.json"))).toEqual({
      scripts: { mine: "true" },
      dependencies: { "cdktf-mesos": "file:vendor/cdktf-mesos-0.3.0.tgz" },
    });
    expect(shell("blog", "echo vendor/* node_modules/.b*")).toBe(
      "vendor/cdktf-mesos-0.3.0.tgz node_modules/.bin",
    );
    expect(installed()).toBe("new");
    shell("blog", "npm ci");
    expect(installed()).toBe("new");
  });

  it("keeps vendor/ for a source in git", () => {
    release("new", { version: "0.4.0" });

    expect(upgrade([`file://${parent}/source`, "--no-deploy"])).toEqual({
      status: 0,
      output: expect.not.stringContaining("new deploy"),
    });
    expect(installed()).toBe("new");
    expect(shell("blog/vendor", "echo *")).toBe("cdktf-mesos-0.4.0.tgz");
  });

  it("stays as it was after a failure, an interrupt or an older source", () => {
    const before = allFiles();
    for (const [manifest, event, status, reason] of [
      [{ dependencies: { missing: "file:/missing.tgz" } }, "", 1, "npm install failed"],
      [{}, "fail-synth", 1, "synth failed"],
      [{ version: "0.4.0" }, "stop-synth", 143, "interrupted"],
      [{ version: "0.2.0" }, "", 1, "must have version 0.3.0 or newer, got 0.2.0"],
    ] as const) {
      release("new", manifest);

      expect(upgrade(["../source"], event)).toEqual({
        status,
        output: expect.stringMatching(`${reason}[^]*the project keeps its version`),
      });
      expect(allFiles()).toBe(before);
    }
  });
});

it("a workspace from git gets the newest commit, and lists its changes until they are deployed", () => {
  const url = `git+file://${parent}/source`;
  release("old");
  addProgram();
  write("package.json", { workspaces: ["blog"] });
  write("blog/package.json", { name: "blog", devDependencies: { "cdktf-mesos": url } });
  shell(".", "npm install");
  release("new");

  expect(upgrade([url], "fail-deploy")).toEqual({
    status: 1,
    output: expect.stringContaining("its deploy has not finished"),
  });
  expect(installed(".")).toBe("new");
  expect(upgrade([url])).toEqual({ status: 0, output: expect.stringContaining("- change of new") });
  expect(JSON.parse(read("blog/package.json"))).toEqual({
    name: "blog",
    devDependencies: { "cdktf-mesos": url },
  });
});

it("a project from a tarball gets the one that has replaced it", () => {
  const tarball = "../cdktf-mesos-0.3.0.tgz";
  release("old");
  addProgram();
  shell(".", `npm pack ./source; cd blog; npm install --prefix . ${tarball}`);
  release("new");
  shell(".", "npm pack ./source");

  expect(upgrade([tarball])).toEqual({ status: 0, output: expect.stringContaining("new deploy") });
});

describe("a clone", () => {
  beforeEach(() => {
    release("old");
    shell(".", "git clone source blog");
    addProgram();
    shell("blog", "git add cdktf.json; git commit -m mine; echo mine >README.md");
    release("new");
  });

  it("keeps commits and edits, whether the upgrade fails or not", () => {
    const before = [allFiles(), shell("blog", "git rev-parse HEAD")];

    expect(upgrade(["../source"], "fail-synth").output).toContain("synth failed");
    expect([allFiles(), shell("blog", "git rev-parse HEAD")]).toEqual(before);
    expect(upgrade(["../source"])).toEqual({ status: 0, output: expect.stringContaining("new deploy") });
    expect(shell("blog", "cat README.md cdktf.json")).toBe('mine\n{"app":"false"}');
  });

  it.each(["true", "git commit -m conflict CHANGELOG.md"])(
    "stays as it was if an edit is in the way (%s)",
    (commit) => {
      shell("blog", `echo mine >CHANGELOG.md; ${commit}`);
      const before = allFiles();

      expect(upgrade(["../source"])).toEqual({
        status: 1,
        output: expect.stringMatching(/CHANGELOG\.md.*commit your edits/s),
      });
      expect(allFiles()).toBe(before);
    },
  );
});
