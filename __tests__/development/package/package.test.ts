import { spawnSync } from "node:child_process";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { checkInStep, readManifest, tarball } from "../../../development/package/manifest";
import { programs, synthesizes } from "../../../development/package/documented";
import { checkScripts, checkWhole } from "../../../development/package/shipped-files";
import { addCommands, libraryManifest, stageTools } from "../../../tools/new-project/stage";
import { exportedValues } from "../../../tools/new-project/tools-package";

const REPOSITORY = join(__dirname, "../../..");

describe("programs", () => {
  it("are the unchanged code blocks that are marked ts", () => {
    const markdown = "a\n```ts\nconst a = 1;\n\nb();\n```\n```sh\nls\n```\n```ts\napp.synth();\n```\n";

    expect(programs(markdown)).toEqual(["const a = 1;\n\nb();\n", "app.synth();\n"]);
    expect(programs(markdown).map(synthesizes)).toEqual([false, true]);
  });

  it("are empty for a page without such blocks", () => {
    expect(programs("```tsx\n<a/>\n```\n    ```ts\n")).toEqual([]);
  });
});

describe("libraryManifest", () => {
  it("omits entries that only the repository or the commands need", () => {
    const text = JSON.stringify({
      name: "x",
      workspaces: ["tools"],
      scripts: {},
      allowScripts: {},
      bin: { x: "tools/x.js" },
      dependencies: { yaml: "1", ssh2: "2" },
      bundleDependencies: ["yaml"],
      jsii: {},
    });

    expect(JSON.parse(libraryManifest(text))).toEqual({
      dependencies: { yaml: "1" },
      bundleDependencies: ["yaml"],
      name: "x",
      jsii: {},
    });
  });
});

describe("checkInStep", () => {
  const library = { name: "library", version: "1.2.0" };

  it("passes for the packages of this repository", () => {
    expect(() =>
      checkInStep(readManifest(REPOSITORY), readManifest(join(REPOSITORY, "tools"))),
    ).not.toThrow();
  });

  it("refuses different versions", () => {
    expect(() => checkInStep(library, { name: "tools", version: "1.1.0" })).toThrow(
      'tools has the version "1.1.0", library "1.2.0"; set both with: npm version --no-git-tag-version --workspaces --include-workspace-root X.Y.Z',
    );
  });
});

describe("tarball", () => {
  it("is named as npm pack names it", () => {
    expect(tarball({ name: "cdktf-mesos-tools", version: "1.2.0" })).toBe("cdktf-mesos-tools-1.2.0.tgz");
  });
});

describe("files of a package", () => {
  let directory: string;
  let source: string;
  let installed: string;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-shipped-"));
    source = join(directory, "source");
    installed = join(directory, "installed");
    mkdirSync(join(source, "images/bin"), { recursive: true });
    writeFileSync(join(source, "a.proto"), "");
    writeFileSync(join(source, "images/bin/run"), "", { mode: 0o755 });
    cpSync(source, installed, { recursive: true });
  });

  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  it("are complete when each exists and has kept its executable bit", () => {
    expect(() => checkWhole(source, installed)).not.toThrow();
    expect(() => checkScripts(source, installed)).not.toThrow();
  });

  it("are incomplete when one is missing", () => {
    const file = join(installed, "a.proto");
    rmSync(file);

    expect(() => checkWhole(source, installed)).toThrow(
      new Error(`${JSON.stringify(file)} is missing in the package; see "files" in its package.json`),
    );
  });

  it("are incomplete when one is no longer executable", () => {
    const file = join(installed, "images/bin/run");
    chmodSync(file, 0o644);

    expect(() => checkWhole(source, installed)).toThrow(
      new Error(`${JSON.stringify(file)} is executable only in the repository`),
    );
    expect(() => checkScripts(source, installed)).toThrow(/EACCES/);
  });

  it("must include scripts in the expected folders", () => {
    const folder = join(source, "images/bin");

    expect(() => checkScripts(folder, folder)).toThrow(
      new Error(`${JSON.stringify(folder)} holds no scripts in a directory bin`),
    );
  });

  it("for npm include every command that a clone has, and its dependencies", () => {
    writeFileSync(join(installed, "package.json"), JSON.stringify({ name: "library" }));

    addCommands(REPOSITORY, installed);

    const { name, bin = {}, dependencies } = readManifest(installed);
    const inClone = Object.entries(readManifest(join(REPOSITORY, "tools")).bin ?? {});
    expect(name).toBe("library");
    expect(Object.entries(bin)).toEqual(inClone.map(([command, file]) => [command, `tools/${file}`]));
    expect(Object.values(bin).filter((file) => !existsSync(join(installed, file)))).toEqual([]);
    expect(dependencies).toHaveProperty("commander");

    // By the package's name, an import finds no folder, and an earlier release's path may lead elsewhere.
    const search = ["-rhoP", '(?<=from "cdktf-mesos/lib/)[^"]+', "tools"];
    const paths = spawnSync("grep", search, { cwd: installed, encoding: "utf8" }).stdout.trim().split("\n");
    const table = readFileSync(join(REPOSITORY, "lib/legacy/import-paths.json"), "utf8");
    const routes = Object.assign({}, ...Object.values<object>(JSON.parse(table))) as Record<string, string[]>;
    const isFound = (path: string) =>
      existsSync(join(REPOSITORY, `lib/${path}.ts`)) && (routes[path] ?? [path]).includes(path);
    expect(paths.filter((path) => !isFound(path))).toEqual([]);
  });

  it("of the tools find each moved value at its new place", () => {
    const read = (file: string) => readFileSync(join(REPOSITORY, file), "utf8");
    const table = JSON.parse(read("tools/new-project/moved-exports.json")) as Record<
      string,
      Record<string, string>
    >;

    for (const [released, homes] of Object.entries(table))
      for (const [home, names] of Object.entries(homes)) {
        const file = home.startsWith(".")
          ? join("tools", dirname(released), home)
          : home.replace("cdktf-mesos/", "");
        const wanted = exportedValues(`export { ${names.replace(/ as \w+/g, "")} }`);
        expect(exportedValues(read(`${file}.ts`))).toEqual(expect.arrayContaining(wanted));
      }
  });

  it("of the tools forward to the library, and come with the repository's documents", () => {
    const stage = join(directory, "stage");
    stageTools(REPOSITORY, stage);

    const missing = ["CHANGELOG.md", "LICENSE", "README.md"].filter((name) => !existsSync(join(stage, name)));

    expect(readManifest(stage).dependencies).toBeUndefined();
    expect(readFileSync(join(stage, "stacks/template.ts"), "utf8")).toMatch(
      /^export \* from ("cdktf-mesos\/tools\/stacks\/template");\nexport \{ .*blocksOf.* \} from \1;\n$/,
    );
    expect(spawnSync(join(stage, "bin/sock-shop.js"), { encoding: "utf8" })).toMatchObject({
      status: 2,
      stderr: expect.stringContaining("only forwards to the package cdktf-mesos, which is missing"),
    });
    expect(readFileSync(join(stage, "terraform/plan.ts"), "utf8")).toContain("CLUSTER_TAG");
    expect(readFileSync(join(stage, "system/stray-files.ts"), "utf8")).toContain("export { isStray }");
    expect(missing).toEqual([]);
    expect(() =>
      checkWhole(join(REPOSITORY, "tools/simulation/rehearsal"), join(stage, "simulation/rehearsal")),
    ).not.toThrow();
  });
});
