/** The same commit gives the same deploy from any checkout, or the deploy stops. With real repositories, synths and records of a launcher. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { TerraformStack, Testing } from "cdktf";
import { recordReleaseOnMasters } from "../../../../client/cluster/provisioners/deploy/release";
import { newSignature, readCheckout, withCommits } from "../../../../client/cluster/releases/checkout";
import { evaluateCommits } from "../../../../client/cluster/releases/older-commit";
import { ComposeApplication, HostCluster, MesosTask, TaskFile } from "../../../../lib";
import { ALLOW_MISSING_VARIABLE } from "../../../../lib/contracts/checkout-format";
import { copyRules } from "../../../../lib/task/images/copied-files";
import { generationAt } from "../../../../machines/protocol/generation";
import { withKnownImages } from "../../../compose/known-images";
import { Master } from "../../../launcher/services/master";
import { specOf } from "../../../launcher/support/mesos-state";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";
import { commitFiles, gitIn, writeFiles } from "../../../support/repositories";
import { warningsOf } from "../../../support/stacks";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

let [root, main] = ["", ""];
let master: Master;
beforeEach(() => {
  root = fs.realpathSync(fs.mkdtempSync(join(directory, "case-")));
  [main, master] = [join(root, "notes"), new Master()];
  jest.replaceProperty(process, "env", { ...process.env });
});
afterEach(() => jest.restoreAllMocks());

const BUILD = {
  "compose.yaml": "services: { site: { build: . } }",
  Dockerfile: "FROM scratch\nCOPY . /site\n",
};
const mounting = (...mounts: string[]) => ({
  "compose.yaml": `services: { site: { image: app:1, volumes: ${JSON.stringify(mounts)} } }`,
});

function withTheme(files: Record<string, string>): void {
  const theme = commitFiles(join(root, "theme"), { "css/site.css": "body {}", Dockerfile: "FROM scratch" });
  gitIn(commitFiles(main, files), "submodule", "add", theme, "theme");
  commitFiles(main);
}

function clone(name: string, ...options: string[]): string {
  gitIn(root, "clone", ...options, `file://${main}`, name);
  return join(root, name);
}

type Declare = (stack: TerraformStack, cluster: HostCluster) => unknown;
const application: Declare = (stack, cluster) =>
  new ComposeApplication(stack, "Application", { cluster, applicationName: "notes", files: [".."] });

/** Synthesizes the project in the folder `deploy` of a checkout. */
function synth(checkout: string, declare = application) {
  const [project, before] = [join(checkout, "deploy"), process.cwd()];
  writeFiles(project, { "cdktf.json": "{}" });
  process.chdir(project);
  try {
    const stack = new TerraformStack(Testing.app({ outdir: join(project, "cdktf.out") }), "notes");
    const server = { host: "203.0.113.7" };
    const settings = { clusterName: "notes", masters: [server], agents: [server] };
    const cluster = new HostCluster(stack, "Mesos", { ...settings, ssh: { privateKeyFile: "/keys/notes" } });
    withKnownImages(() => declare(stack, cluster));
    const warnings = warningsOf(stack).join("\n");
    return {
      warnings,
      resources: stack.toTerraform().resource,
      folder: join(project, "cdktf.out/stacks/notes"),
    };
  } finally {
    process.chdir(before);
  }
}

const SOURCES = { project: "../../..", folders: { "notes-site": ".." } };

/** Does what a deploy does. @returns the refusal, if there is one */
async function deploy(folder: string): Promise<string | undefined> {
  const checkout = readCheckout(synth(folder).folder, SOURCES);
  const { result } = await master.request("live-commits", { names: ["notes-site"] });
  const { refusal } = evaluateCommits(checkout, [result]);
  if (refusal !== undefined) return refusal;
  await master.clock.until(master.clock.sleep(10));
  await master.request("install-service", {
    name: "notes-site",
    upload: { spec: { ...specOf({ name: "notes-site" }), replicas: 1 } },
    generation: generationAt(master.clock.now()),
    by: withCommits(newSignature(root), checkout),
  });
  return undefined;
}

it("a work tree, a shallow clone and a clone with another umask and other times give the same stack", () => {
  const mounts = ["./theme:/theme:ro", "./page:/page:ro", "./docs:/docs"];
  const services = { site: { build: "." }, proxy: { image: "app:1", volumes: mounts } };
  withTheme({ ...BUILD, "compose.yaml": JSON.stringify({ services }), page: "1", "docs/a": "1" });
  const hotfix = join(root, "notes hotfix");
  gitIn(main, "worktree", "add", "--detach", hotfix);
  gitIn(hotfix, "submodule", "update", "--init");
  const masked = clone("masked", "--depth=1", "--recurse-submodules");
  execFileSync("sh", ["-c", "chmod -R go= . && find . -exec touch -t 200001010000 {} +"], { cwd: masked });
  const both: Declare = (stack, cluster) => {
    application(stack, cluster);
    const files = { "/theme": TaskFile.fromPath("../theme") };
    new MesosTask(stack, "Plain", { cluster, taskName: "plain", image: "app:1", files });
  };

  const [first, ...others] = [main, hotfix, masked].map((one) => synth(one, both));
  for (const { resources, warnings } of others) {
    expect(resources).toEqual(first?.resources);
    expect(warnings).not.toContain("a deploy will stop");
  }
});

describe("a clone without its submodule", () => {
  it.each([
    ["a build", BUILD],
    ["a read-only mount", mounting("./theme:/theme:ro")],
    ["a writable mount around it", mounting(".:/app")],
    ["a mount within it", mounting("./theme/css:/css:ro")],
  ])("is refused for %s, until the advised command has run", async (_, files) => {
    withTheme(files);
    const ci = clone("ci");
    const text = `theme is a submodule that is not checked out; in ${ci}, run: git submodule update --init`;

    expect(synth(ci).warnings).toContain(text);
    expect(await deploy(ci)).toContain(text);
    gitIn(ci, "submodule", "update", "--init", "--recursive");
    expect(await deploy(ci)).toBeUndefined();
  });

  it("is refused if it has lost its files, until the advised command has run", async () => {
    withTheme(BUILD);
    for (const name of fs.readdirSync(join(main, "theme")))
      if (name !== ".git") fs.rmSync(join(main, "theme", name), { recursive: true });

    expect(await deploy(main)).toContain("run: git -C theme checkout .");
    gitIn(main, "-C", "theme", "checkout", ".");
    expect(await deploy(main)).toBeUndefined();
  });

  it.each([
    ["is in .dockerignore", { ...BUILD, ".dockerignore": "theme" }],
    ["is not copied", { ...BUILD, Dockerfile: "FROM scratch\nCOPY page /", page: "1" }],
    ["is hidden by a volume", mounting(".:/app", "/app/theme")],
  ])("deploys if the submodule %s", async (_, files) => {
    withTheme(files);
    expect(await deploy(clone("ci"))).toBeUndefined();
  });

  it("deploys with consent", async () => {
    withTheme(BUILD);
    const ci = clone("ci");
    expect(await deploy(ci)).toContain("--allow-missing");
    process.env[ALLOW_MISSING_VARIABLE] = "true";
    expect(await deploy(ci)).toBeUndefined();
  });

  it("learns why the folder of a build has no Dockerfile", () => {
    withTheme({ "compose.yaml": "services: { site: { build: theme } }" });
    expect(() => synth(clone("ci"))).toThrow("git submodule update --init");
  });
});

it("refuses a submodule that a pull has left behind, but not one with further commits", async () => {
  withTheme(BUILD);
  const other = clone("other", "--recurse-submodules");
  commitFiles(join(main, "theme"), { "css/site.css": "newer" });
  expect(await deploy(main)).toBeUndefined();

  commitFiles(main);
  gitIn(other, "pull", "--no-recurse-submodules");
  expect(await deploy(other)).toContain("theme is a submodule that lacks its recorded commit");
});

it("refuses a missing submodule of a submodule", async () => {
  withTheme(BUILD);
  gitIn(join(main, "theme"), "submodule", "add", commitFiles(join(root, "fonts"), { a: "" }), "fonts");
  gitIn(commitFiles(join(main, "theme")), "submodule", "deinit", "--force", "fonts");
  expect(await deploy(main)).toContain("fonts is a submodule that is not checked out");
});

it("refuses a sparse checkout only if the deploy uses what it leaves out", async () => {
  commitFiles(main, { ...BUILD, ".dockerignore": "docs", "docs/a": "", "pages/a": "" });
  const sparse = clone("sparse", "--sparse");
  expect(await deploy(sparse)).toContain("pages/a is outside the sparse checkout; in");
  gitIn(sparse, "sparse-checkout", "add", "pages");
  expect(await deploy(sparse)).toBeUndefined();
});

it.each([
  ["lfs", "version https://git-lfs.github.com/spec/v1\n", "git lfs pull"],
  ["git-crypt", "\0GITCRYPT\0", "git-crypt unlock"],
])("refuses the stand-in that the filter %s leaves for a file", async (filter, content, fix) => {
  const attributes = { ".gitattributes": `*.png filter=${filter}` };
  commitFiles(main, { ...mounting("./img:/img:ro"), "img/logo.png": content, "img/sample": content });
  writeFiles(main, attributes);
  expect(await deploy(main)).toMatch(new RegExp(`img/logo.png is [^,]+, run: .*${fix}`));
  writeFiles(main, { "img/logo.png": "picture" });
  expect(await deploy(main)).toBeUndefined();
});

it("a synth goes on in a repository that git cannot read, and says that a deploy will not", () => {
  writeFiles(main, { ...BUILD, ".git": "gitdir: /gone" });
  expect(synth(main).warnings).toContain(`a deploy will stop: the git repository at ${main} cannot be read`);
});

describe("a git-ignored file that was deployed", () => {
  const MOUNTS = mounting("./conf:/conf:ro", "./settings.ini:/settings.ini:ro");
  const IGNORED = {
    "conf/auth.conf": "1",
    "conf/.DS_Store": "",
    "settings.ini": "1",
    "dist/app.1a2b.js": "1",
  };
  const commit = (files: object) =>
    commitFiles(main, {
      ".gitignore": ".DS_Store\nauth.conf\n/settings.ini\ndist\n*.override.yaml\ndeploy",
      "conf/site.conf": "1",
      ...IGNORED,
      ...files,
    });

  it("stops a fresh clone, until that has the file or the user agrees once", async () => {
    await deploy(commit(MOUNTS));
    const fresh = clone("fresh");
    // as `docker compose up` leaves it
    fs.mkdirSync(join(fresh, "settings.ini"));
    expect(await deploy(fresh)).toContain(
      "  ../conf/auth.conf, for notes-site\n  ../settings.ini, for notes-site\n",
    );

    writeFiles(fresh, { "conf/auth.conf": "2" });
    expect(await deploy(fresh)).toContain("lacks:\n  ../settings.ini, for notes-site\nCopy");
    process.env[ALLOW_MISSING_VARIABLE] = "true";
    expect(await deploy(fresh)).toBeUndefined();
    process.env[ALLOW_MISSING_VARIABLE] = "";
    expect(await deploy(fresh)).toBeUndefined();
  });

  it("counts in a build until .dockerignore has it, and an ignored folder may get other files", async () => {
    await deploy(commit(BUILD));
    fs.renameSync(join(main, "dist/app.1a2b.js"), join(main, "dist/app.3c4d.js"));
    expect(await deploy(main)).toBeUndefined();
    expect(await deploy(clone("fresh"))).toContain("  ../dist/, for notes-site");

    commitFiles(main, { ".dockerignore": "dist\n**/auth.conf\n*.ini" });
    expect(await deploy(clone("later"))).toBeUndefined();
  });

  it("counts in an ignored folder that has other files, if its name is no hash", async () => {
    await deploy(commit({ ...BUILD, "dist/main.js": "1" }));
    fs.rmSync(join(main, "dist/main.js"));

    expect(await deploy(main)).toContain("lacks:\n  ../dist/main.js, for notes-site\n");
  });

  it("may be an override of the Compose file", async () => {
    await deploy(commit({ ...mounting(), "compose.override.yaml": "services: { site: { command: [x] } }" }));
    expect(await deploy(clone("fresh"))).toContain("../compose.override.yaml");
  });

  it("is recorded by a deploy that leaves its service unchanged", async () => {
    writeFiles(main, { ...MOUNTS, ...IGNORED });
    await deploy(main);
    const each = async (_: unknown, name: "record-release", params: never) => [
      await master.request(name, params),
    ];
    const project = join(commit({}), "deploy");
    jest.spyOn(process, "cwd").mockReturnValue((synth(main), join(project, "cdktf.out/stacks/notes")));
    await recordReleaseOnMasters({ each } as never, { stack: "notes", sources: SOURCES });
    jest.mocked(process.cwd).mockRestore();
    expect(await deploy(clone("fresh"))).toContain("../conf/auth.conf");
  });

  it("does not stop a commit that deletes a file or a mount", async () => {
    await deploy(commit({ ...MOUNTS, "conf/old.conf": "1" }));
    fs.rmSync(join(main, "conf/old.conf"));
    commitFiles(main, mounting("./conf:/conf:ro"));
    const fresh = clone("fresh");
    writeFiles(fresh, { "conf/auth.conf": "1" });
    expect(await deploy(fresh)).toBeUndefined();
  });

  it("does not stop a clone if it is in a writable mount, where it stays", async () => {
    await deploy(commit(mounting("./conf:/conf")));
    expect(await deploy(clone("fresh"))).toBeUndefined();
  });

  it("does not stop a project without git", async () => {
    await deploy(commit(MOUNTS));
    for (const path of [".git", "conf/auth.conf"]) fs.rmSync(join(main, path), { recursive: true });
    expect(await deploy(main)).toBeUndefined();
  });
});

it.each([
  ["COPY a ./b/ /x/\nCOPY --from=build /c /\nADD d* /", ["*", "!a", "!b", "!d*"]],
  ["COPY a /\nRUN --mount=type=cache,target=/c make", ["*", "!a"]],
  ["COPY a /\nCOPY . /", []],
  ["COPY $FOLDER /", []],
  ["COPY a /\nRUN --mount=target=. make", []],
  ["", []],
])("knows what a build may use after %j", (steps, rules) => {
  expect(copyRules(`FROM base\n${steps}`)).toEqual(rules);
});
