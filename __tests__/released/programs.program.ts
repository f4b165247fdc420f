/** The programs that follow the manual of `DOCUMENTED_RELEASE` must keep working. The changelog lists each exception here. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { checkOutRelease, DOCUMENTED_RELEASE } from "../../development/package/extract-commit";
import { GIVEN_IMAGES } from "../../lib/contracts/context-keys";
import { readJson } from "../../cli/new-project/json-file";
import { REPOSITORY } from "../docs/pages";
import { typeErrors } from "../docs/type-errors";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { MANUAL } from "./manual";
import { writeProjects } from "./projects";
import type { Outcome } from "./synthesize";

/** The programs that the synth refuses on purpose, with a part of its message. */
const REFUSED: Readonly<Record<string, string>> = {};

/** The `VOLUME` of the public images in these programs, as their registries would answer. */
const IMAGE_VOLUMES = {
  "ghost:5": ["/var/lib/ghost/content"],
  "mariadb:11": ["/var/lib/mysql"],
  "mysql:8.4": ["/var/lib/mysql"],
  "nginx:1.27": [],
  "postgres:17": ["/var/lib/postgresql/data"],
  "redis:6.0.17-alpine": ["/data"],
  "redis:7": ["/data"],
  "redis:8": ["/data"],
  "wordpress:6": ["/var/www/html"],
};

const { directory, remove } = temporaryDirectory();
afterAll(remove);

const [checkout, root, home] = ["checkout", "projects", "home"].map((name) => join(directory, name)) as [
  string,
  string,
  string,
];
const images = Object.entries(IMAGE_VOLUMES).map(([name, paths]) => [
  name,
  { Volumes: Object.fromEntries(paths.map((path) => [path, {}])) },
]);
const env = {
  PATH: `${home}:${process.env.PATH}`,
  HOME: home,
  CDKTF_MESOS_IMAGE_LOOKUP: "off",
  CDKTF_CONTEXT_JSON: JSON.stringify({ [GIVEN_IMAGES]: Object.fromEntries(images) }),
  // newer versions of Node warn of what cdktf itself uses
  NODE_NO_WARNINGS: "1",
};

let projects: string[];
let sources: Map<string, string>;

beforeAll(() => {
  for (const folder of [checkout, root, home]) mkdirSync(folder);
  // One program asks a password manager.
  writeFileSync(join(home, "op"), "#!/bin/sh\necho the-session-key\n", { mode: 0o755 });
  checkOutRelease(checkout, DOCUMENTED_RELEASE, [...MANUAL, "tools"]);
  projects = writeProjects(checkout, root, env);
  const files = projects.flatMap((name) =>
    readdirSync(join(root, name))
      .filter((file) => /(?<!\.test)\.ts$/.test(file))
      .map((file) => join(root, name, file)),
  );
  sources = new Map(files.map((file) => [file, readFileSync(file, "utf8")]));
});

describe(`the programs of the README, the manual, the examples and new in ${DOCUMENTED_RELEASE}`, () => {
  it("compile", () => {
    expect(typeErrors(sources, root)).toEqual([]);
  });

  it("synthesize", () => {
    const folders = projects.map((name) => join(root, name));
    const program = ["--require", "tsx/cjs", join(__dirname, "synthesize.ts"), ...folders];

    const { stdout, stderr } = spawnSync(process.execPath, program, { cwd: root, env, encoding: "utf8" });

    expect(stderr).toBe("");
    const outcomes = (JSON.parse(stdout) as Outcome[]).map((outcome, index) => [projects[index], outcome]);
    const expected = projects.map((name) => {
      const refusal = REFUSED[name];
      const stacks = expect.arrayContaining([expect.any(String)]);
      return [name, refusal === undefined ? { stacks } : { error: expect.stringContaining(refusal) }];
    });
    expect(projects.length).toBeGreaterThan(40);
    expect(Object.fromEntries(outcomes)).toEqual(Object.fromEntries(expected));
  });

  it("use the paths that the package exports, and it exports no other code", () => {
    const settings = projects.map((name) => readFileSync(join(root, name, "cdktf.json"), "utf8"));
    const used = [...sources.values(), ...settings]
      .flatMap((text) => [...text.matchAll(/(?:from "|--require )cdktf-mesos([^\s"]*)/g)])
      .map(([, path]) => `.${path}`);

    const { exports } = readJson<{ exports: object }>(join(REPOSITORY, "package.json"));

    expect(new Set(Object.keys(exports))).toEqual(new Set([...used, "./.jsii", "./package.json"]));
  });
});
