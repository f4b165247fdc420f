import * as fs from "node:fs";
import { join } from "node:path";
import { locateCluster } from "../../../client/cluster/locate-cluster";
import { synthesizeOnce } from "../../../client/stacks/current-stacks";
import { settledProjects } from "../../../client/stacks/synthesize";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

jest.mock("../../../client/terminal/print");

const { directory, remove } = temporaryDirectory();
let project: string;
const write = (file: string, text: string) => fs.writeFileSync(join(project, file), text, { mode: 0o755 });
const synths = () => fs.readFileSync(join(project, "runs"), "utf8").length;
const removeStacks = () => fs.rmSync(join(project, "cdktf.out"), { recursive: true });

const CLUSTER = {
  name: "blog",
  path: "blog/Cluster",
  masters: [{ host: "192.0.2.1" }],
  agents: [],
  urls: [],
  key_file: "/key",
};
const OUTPUTS = { mesos_cluster_blog_0123abcd: { value: CLUSTER } };

/** Writes a program whose stack keeps its state in this file. */
function declare(state: string): void {
  write(
    "program",
    `echo >>runs; mkdir -p cdktf.out/stacks/blog
echo '{"terraform":{"backend":{"local":{"path":"'"$PWD/${state}"'"}}}}' >cdktf.out/stacks/blog/cdk.tf.json
echo '{"stacks":{"blog":{"name":"blog","annotations":[],"dependencies":[]}}}' >cdktf.out/manifest.json`,
  );
}

/** Finds the masters, as a new process would. */
function masters(): readonly string[] {
  settledProjects.clear();
  return locateCluster(project, {}).masters;
}

beforeEach(() => {
  project = fs.mkdtempSync(join(directory, "project-"));
  write("cdktf.json", '{ "app": "sh program" }');
  write("terraform.blog.tfstate", JSON.stringify({ outputs: OUTPUTS }));
  write(
    "../terraform",
    `#!/bin/sh\n[ -f "$(cut -d'"' -f10 "\${1#*=}/cdk.tf.json")" ] && echo '${JSON.stringify(OUTPUTS)}' || echo {}`,
  );
  process.env.TERRAFORM_BINARY_NAME = join(directory, "terraform");
  declare("terraform.blog.tfstate");
  synthesizeOnce(project);
  fs.utimesSync(join(project, "cdktf.json"), 1, 1);
  fs.utimesSync(join(project, "cdktf.out/manifest.json"), 2, 2);
});
afterAll(() => {
  delete process.env.TERRAFORM_BINARY_NAME;
  remove();
});

describe("a command that needs only the state", () => {
  it("does not run the program while the last synth leads to the cluster", () => {
    write("main.ts", "an edit");

    expect([masters(), synths()]).toEqual([["192.0.2.1"], 1]);
  });

  describe.each([
    ["deleted stacks", removeStacks],
    ["a damaged stack", () => write("cdktf.out/stacks/blog/cdk.tf.json", "{")],
    ["a renamed folder", () => fs.renameSync(project, (project += "-renamed"))],
  ])("with %s", (_, change) => {
    beforeEach(() => change());

    it("synthesizes once", () => {
      expect([masters(), masters(), synths()]).toEqual([["192.0.2.1"], ["192.0.2.1"], 2]);
    });

    it("reads the state file if the program has an error", () => {
      write("program", "exit 1");

      expect(masters()).toEqual(["192.0.2.1"]);
    });
  });

  it("follows a state that has moved, once the program has changed", () => {
    fs.renameSync(join(project, "terraform.blog.tfstate"), join(project, "elsewhere"));
    declare("elsewhere");
    expect(masters).toThrow("the stack blog must");
    expect(synths()).toBe(1);

    write("main.ts", "an edit");

    expect(masters()).toEqual(["192.0.2.1"]);
  });

  it("shows the program's error if only the program knows where the state is", () => {
    removeStacks();
    write("terraform.blog.tfstate", "");
    write("program", "echo a typo; exit 1");

    expect(masters).toThrow("the synth has failed:\na typo");
  });

  it("leaves out the frames and fields of our error, also in a project that links to the package", () => {
    removeStacks();
    write("terraform.blog.tfstate", "");
    const checks = require.resolve("../../../lib/compose/application-checks");
    write(
      "main.js",
      `require("${checks}").validateNames({ node: { path: "App" } }, { old: {} }, { tree: { value: new Map() }, inactive: [] }, String);`,
    );
    write("program", `node --require ${require.resolve("tsx/cjs")} main.js`);

    expect(masters).toThrow(/^the synth has failed:\n.*App: 'services' must .*\n +at .*main\.js.*$/);
  });
});

test.each([
  [false, 2],
  [true, 1],
])("a command that needs the program runs it at most once; skipSynth: %s", (skipSynth, count) => {
  settledProjects.clear();

  synthesizeOnce(project, { skipSynth });
  synthesizeOnce(project);

  expect(synths()).toBe(count);
});
