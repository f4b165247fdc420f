import * as fs from "node:fs";
import { join } from "node:path";
import { BuildSecrets } from "../../../client/cluster/provisioners/build-secrets";
import {
  BuildSecret,
  ComposeApplication,
  type FolderImageOptions,
  MesosTask,
  TaskImage,
  TaskSecret,
} from "../../../lib";
import type { ImageBuild } from "../../../lib/contracts/image-build";
import { inspect } from "../../compose/application";
import { withKnownImages } from "../../compose/known-images";
import { type Files, writeProject } from "../../compose/projects";
import { filesWith, synth, type Synthesized, TOKEN } from "./build-secrets";

const Dockerfile = "FROM scratch\nCOPY . .\n";

const only = ({ builds }: Synthesized) => builds[0] as ImageBuild;
const contextOf = ({ files }: ImageBuild) => fs.readdirSync(join(files, "context"));

/** The values that a builder would get, by their ids. */
function secretsOf({ files }: ImageBuild): Record<string, string> {
  const pairs = new BuildSecrets(files).args.map((arg) => /id=(.*),src=(.*)/.exec(arg) ?? []);
  return Object.fromEntries(pairs.map(([, id, file = ""]) => [id, fs.readFileSync(file, "utf8")]));
}

describe("buildSecrets", () => {
  function image(folder: string, buildSecrets: FolderImageOptions["buildSecrets"], options = {}) {
    const image = TaskImage.fromFolder(folder, { buildSecrets });
    return synth(
      (stack, cluster) => new MesosTask(stack, "Web", { cluster, taskName: "web", image }),
      options,
    );
  }
  const fromFile = (folder: string, options = {}) =>
    image(folder, { npm: BuildSecret.fromFile(join(folder, "token")) }, options);

  afterEach(() => delete process.env.TEST_TOKEN);

  it("are only in a private file, even if .dockerignore takes their own file in", () => {
    const result = fromFile(writeProject({ Dockerfile, token: TOKEN, ".dockerignore": "!token" }));
    const files = filesWith(TOKEN, result.outdir);

    expect(files).toEqual([join(only(result).files, "secrets/0")]);
    expect(files.map((file) => fs.statSync(file).mode & 0o777)).toEqual([0o600]);
    expect([contextOf(only(result)), result.warnings]).toEqual([["Dockerfile"], []]);
  });

  it("leave out the file behind a link too", () => {
    const folder = writeProject({ Dockerfile, "real[1]": TOKEN });
    fs.symlinkSync("real[1]", join(folder, "token"));

    expect(contextOf(only(fromFile(folder)))).toEqual(["Dockerfile"]);
  });

  it("change the tag by their ids alone, and the builder gets the value of the last synth", () => {
    const [folder, outdir] = [writeProject({ Dockerfile }), writeProject({})];
    const build = (id = "npm") =>
      only(image(folder, { [id]: BuildSecret.fromEnvironmentVariable("TEST_TOKEN") }, { outdir }));
    process.env.TEST_TOKEN = TOKEN;
    const { tag } = build();
    process.env.TEST_TOKEN = "new";

    expect([build().tag, secretsOf(build()), filesWith(TOKEN, outdir)]).toEqual([tag, { npm: "new" }, []]);
    delete process.env.TEST_TOKEN;
    expect([build().tag, new BuildSecrets(build().files).problem]).toEqual([
      tag,
      expect.stringContaining("set TEST_TOKEN"),
    ]);
    expect(new Set([tag, build("other").tag, only(image(folder, {})).tag]).size).toBe(3);
  });

  it("leave no copy once their image has left the program", () => {
    const { outdir } = fromFile(writeProject({ Dockerfile, token: TOKEN }));

    synth((stack, cluster) => new MesosTask(stack, "Web", { cluster, taskName: "web", image: "a:1" }), {
      outdir,
    });

    expect(filesWith(TOKEN, outdir)).toEqual([]);
  });

  it("come from each environment's own file, and give each its own tag", () => {
    const folder = writeProject({ Dockerfile, token: TOKEN, "token.staging": "for staging" });
    const [production, staging] = [fromFile(folder), fromFile(folder, { environment: "staging" })];

    expect([production, staging].map(only).map(secretsOf)).toEqual([{ npm: TOKEN }, { npm: "for staging" }]);
    expect(filesWith(TOKEN, staging.outdir)).toEqual([]);
    expect(only(staging).tag).not.toBe(only(production).tag);
    expect(only(staging).productionTag).toBe(only(production).tag);
  });

  it("keep the builder from reusing another environment's step", () => {
    const step = "RUN --mount=type=cache,target=/a \\\n  --mount=type=secret,id=npm npm ci\n";
    const folder = writeProject({ Dockerfile: `FROM a\nRUN true\n${step}` });
    const built = (environment: string) =>
      fs.readFileSync(join(only(fromFile(folder, { environment })).files, "Dockerfile"), "utf8");

    expect(built("production")).toBe(`FROM a\nRUN true\n${step}`);
    expect(built("staging")).toBe(`FROM a\nRUN true\nARG CDKTF_MESOS_SECRETS_OF=staging\n${step}`);
  });

  it.each([
    ["a text", { npm: TOKEN }, "must be a BuildSecret"],
    ["a task's secret", { npm: TaskSecret.fromParameter("/npm") }, "must be a BuildSecret"],
    ["a value as a name", { npm: BuildSecret.fromEnvironmentVariable(`${TOKEN}==`) }, "give its name"],
    ["no path", { npm: BuildSecret.fromFile("") }, "must have a path"],
    ["an id with a comma", { "a,src=b": BuildSecret.fromFile("a") }, "must have ids of letters"],
    ["a text for all", TOKEN, "must be an object"],
  ])("refuse %s, and do not show it", (_, secrets, problem) => {
    const declare = () => image(writeProject({ Dockerfile }), secrets as never);

    expect(declare).toThrow(problem);
    expect(declare).not.toThrow(TOKEN);
  });

  it("refuse more than BuildKit takes", () => {
    const folder = writeProject({ Dockerfile, token: "a".repeat(500 * 1024 + 1) });

    expect(() => fromFile(folder)).toThrow("must have at most 500 KiB");
  });
});

describe("build.secrets", () => {
  const YAML = `
services:
  web: { build: { context: ., secrets: [file, { source: variable, target: npm }] } }
  worker: { build: . }
secrets:
  file: { file: ./token }
  variable: { environment: NPM_TOKEN }`;
  const FILES = { "compose.yaml": YAML, Dockerfile, ".dockerignore": ".env*" };

  function application(files: Files, options = {}) {
    const props = { files: [writeProject({ ...FILES, ...files })] };
    return synth(
      (stack, cluster) => withKnownImages(() => new ComposeApplication(stack, "Blog", { cluster, ...props })),
      options,
    );
  }
  const all = { token: "of a file", ".env": `NPM_TOKEN=${TOKEN}` };

  it("reach only their own build, and no build copies their files", () => {
    const { builds, outdir, warnings } = application(all);

    expect(builds.map(secretsOf)).toEqual([{ file: "of a file", npm: TOKEN }, {}]);
    expect(builds.map(contextOf)).toEqual([["Dockerfile"], ["Dockerfile"]]);
    expect([filesWith(TOKEN, outdir).length, warnings]).toEqual([1, []]);
  });

  it("are staging's own there, and only an image without them is shared", () => {
    const staging = application(
      { ...all, "token.staging": "a", ".env.staging": "NPM_TOKEN=b" },
      { environment: "staging" },
    );
    const { builds } = application(all);

    expect(secretsOf(only(staging))).toEqual({ file: "a", npm: "b" });
    expect(staging.builds.map(({ tag }, index) => tag === builds[index]?.tag)).toEqual([false, true]);
  });

  it("may be missing in a deploy that builds nothing: no condition of the plan asks for them", () => {
    const [missing, whole] = [application({}), application(all)];

    expect(missing.warnings).toEqual([
      expect.stringMatching(/secret file is missing.*token"$/),
      expect.stringMatching(/secret npm is missing.*set NPM_TOKEN in \.env or in your shell$/),
    ]);
    expect(only(missing).tag).toBe(only(whole).tag);
    expect(filesWith("has_NPM_TOKEN", whole.outdir)).toEqual([]);
  });

  it("are empty if their file is /dev/null, also in staging", () => {
    const yaml = YAML.replace("./token", '"${NPMRC:-/dev/null}"');
    const result = application(
      { "compose.yaml": yaml, ".env.staging": "NPM_TOKEN=b" },
      { environment: "staging" },
    );

    expect([secretsOf(only(result)), result.warnings]).toEqual([{ file: "", npm: "b" }, []]);
  });

  it("do not show a value that stands in place of a variable's name", () => {
    const result = application({ ...all, "compose.yaml": YAML.replace("NPM_TOKEN", '"${NPM_TOKEN}"') });

    expect(result.warnings).toEqual([expect.stringContaining("without $")]);
    expect(filesWith(TOKEN, result.outdir)).toEqual([]);
  });

  it.each<[Files, RegExp]>([
    [{ ".dockerignore": "" }, /must not have the build secret npm.*add the line "\.env" to \.dockerignore/],
    [
      {
        ".dockerignore": "",
        "web/Dockerfile": Dockerfile,
        "compose.yaml": YAML.replace("context: .", "context: web"),
      },
      /worker.*must not have the build secret npm/s,
    ],
    ...['"BEGIN KEY\n1a2b3c\nEND"', String.raw`"BEGIN KEY\n1a2b3c\nEND"`, `'{"token": "1a2b3c"}'`].map(
      (value): [Files, RegExp] => [
        { ".dockerignore": "", ".env": `NPM_TOKEN=${value}` },
        /must not have the build secret npm/,
      ],
    ),
    [{ "compose.yaml": YAML.replace("[file,", "[other,") }, /does not declare "other"/],
    [{ "compose.yaml": YAML.replace("file: ./token", "external: true") }, /write file or environment/],
  ])("are refused with %j", (files, problem) => {
    expect(() => application({ ...all, ...files })).toThrow(problem);
  });

  it("are the advice for a password in build.args", () => {
    const found = inspect("services: { web: { build: { context: ., args: { NPM_TOKEN: a1b2c3d4 } } } }", {
      Dockerfile,
    });

    expect(JSON.stringify(found)).toContain("give it to the build in build.secrets");
  });
});
