import * as fs from "node:fs";
import { join } from "node:path";
import { App, TerraformStack, Testing } from "cdktf";
import { RootConstruct } from "constructs";
import { ComposeApplication, HostCluster } from "../../lib";
import { storedImages } from "../../lib/contracts/lookup/local-builders";
import { isUnitTest } from "../../lib/private/unit-test";
import { testApp } from "../support/stacks";
import { writeProject } from "./projects";

// Each lookup ends with this module.
jest.mock("../../lib/contracts/lookup/local-builders");

const FILES = {
  "cdktf.json": "{}",
  "compose.yaml": `services:
  web: { build: ./web, environment: { PASSWORD: new }, volumes: ["./site:/site"] }
  db: { image: "localhost:9/recorded:1" }
  cache: { image: "localhost:9/new:1" }`,
  "compose-images.json": '{"images":{"localhost:9/recorded:1":{"volumes":[]}}}',
  "web/Dockerfile": "FROM scratch\nCOPY . /",
  "site/index.html": "hello",
  "cdktf.out/stacks/blog/state-copy.json": "of the last deploy",
};

const start = process.cwd();
let project: string;

beforeEach(() => {
  project = writeProject(FILES);
  process.chdir(project);
  jest.replaceProperty(process, "env", { JEST_WORKER_ID: "1", HOME: project });
});

afterEach(() => {
  process.chdir(start);
  jest.restoreAllMocks();
});

function declare(app: App): TerraformStack {
  const [stack, hosts] = [new TerraformStack(app, "blog"), [{ host: "192.0.2.1" }]];
  const cluster = new HostCluster(stack, "Hosts", {
    clusterName: "blog",
    masters: hosts,
    agents: hosts,
    ssh: { privateKeyFile: "/keys/demo", user: "admin" },
  });
  new ComposeApplication(stack, "Blog", { cluster });
  stack.prepareStack();
  return stack;
}

function filesIn(folder: string): Record<string, string> {
  const paths = fs.readdirSync(folder, { recursive: true, encoding: "utf8" });
  const files = paths.filter((path) => fs.statSync(join(folder, path)).isFile());
  return Object.fromEntries(files.map((file) => [file, fs.readFileSync(join(folder, file), "utf8")]));
}

describe("a user's test", () => {
  it.each([
    ["Testing.app()", testApp],
    ["new App()", () => new App()],
  ])("with %s reads the record, looks nothing up, and changes no file", (_, app) => {
    // The cache of digests takes only files that are some seconds old.
    jest.spyOn(Date, "now").mockReturnValue(Date.now() + 60_000);
    const stack = declare(app());
    Testing.synth(stack, true);

    expect(filesIn(project)).toEqual(FILES);
    expect(storedImages).not.toHaveBeenCalled();
    expect(stack.node.findChild("Blog").node.metadata.map(({ data }) => data)).toContainEqual(
      expect.stringContaining(": cache: the image's VOLUME cannot be read (a test reads only"),
    );
  });

  it("gets the same files from Testing.fullSynth as from synth(), but outside the project", () => {
    const app = new App();
    const folder = Testing.fullSynth(declare(app));
    const names = Object.keys(filesIn(folder)).sort();
    fs.rmSync(folder, { recursive: true });
    expect(filesIn(project)).toEqual(FILES);
    app.synth();

    expect(names).toContainEqual(expect.stringContaining("blog/secrets/"));
    expect(Object.keys(filesIn(join(project, "cdktf.out"))).sort()).toEqual(names);
  });

  it("differs from a plain program, and from a command that a test starts", () => {
    expect(isUnitTest(testApp(), {})).toBe(true);
    expect(isUnitTest(new RootConstruct(), {})).toBe(false);
    expect(isUnitTest(new RootConstruct(), { JEST_WORKER_ID: "1", CDKTF_OUTDIR: "cdktf.out" })).toBe(false);
  });
});
