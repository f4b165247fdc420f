import {
  chmodSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { readManifest } from "../../../development/package/manifest";
import { programs, synthesizes } from "../../../development/package/documented";
import { checkWhole } from "../../../development/package/shipped-files";
import { readJson, type Versions } from "../../../cli/new-project/json-file";
import { addCommands, FOR_SIMULATORS, libraryManifest } from "../../../cli/new-project/stage";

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
      dependencies: { yaml: "1", tsx: "2" },
      optionalDependencies: { "@esbuild/linux-x64": "3" },
      bundleDependencies: ["tsx", "yaml"],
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
  });

  it("for npm include every command that a clone has, and its dependencies", () => {
    writeFileSync(join(installed, "package.json"), JSON.stringify({ name: "library" }));
    mkdirSync(join(installed, "lib"));

    addCommands(REPOSITORY, installed);

    const { name, bin = {}, dependencies } = readManifest(installed);
    const inClone = Object.entries(readManifest(join(REPOSITORY, "tools")).bin ?? {});
    expect(name).toBe("library");
    expect(Object.entries(bin)).toEqual(inClone.map(([command, file]) => [command, `tools/${file}`]));
    expect(Object.values(bin).filter((file) => !existsSync(join(installed, file)))).toEqual([]);
    expect(dependencies).toHaveProperty("commander");

    const bundled = globSync("{.,simulation}/node_modules/{*,@*/*}/package.json", { cwd: installed });
    const names = bundled.map((file) => basename(dirname(file)));
    expect(names).toEqual(expect.arrayContaining(["ssh2", "protobufjs", "esbuild"]));
    expect(names).not.toContain("cpu-features");
    expect(bundled.filter((file) => "scripts" in readJson<object>(join(installed, file)))).toEqual([]);
  });
});

describe("the dependencies", () => {
  type Entry = Partial<
    Record<"dependencies" | "optionalDependencies" | "devDependencies" | "peerDependencies", Versions>
  >;
  const { packages } = readJson<{ packages: Record<string, Entry & { hasInstallScript?: boolean }> }>(
    join(REPOSITORY, "package-lock.json"),
  );
  const own = readJson<Required<Entry> & { bundleDependencies: string[] }>(join(REPOSITORY, "package.json"));

  it("that users download have no install scripts", () => {
    const needs = (entry: Entry = {}) =>
      Object.keys({ ...entry.dependencies, ...entry.optionalDependencies });
    const names = new Set(needs(own).filter((name) => !own.bundleDependencies.includes(name)));
    for (const name of names) for (const other of needs(packages[`node_modules/${name}`])) names.add(other);

    expect([...names].filter((name) => packages[`node_modules/${name}`]?.hasInstallScript)).toEqual([]);
  });

  it("have the program of esbuild in the version of the bundled esbuild, which refuses another", () => {
    expect(new Set(Object.values(own.optionalDependencies))).toEqual(new Set([own.dependencies.esbuild]));
  });

  it("of an installation from git include all that is bundled, and the peers for their types", () => {
    const { devDependencies = {} } = readJson<Entry>(
      join(REPOSITORY, "development/package/compilers/package.json"),
    );

    expect(Object.keys(devDependencies)).toEqual(
      expect.arrayContaining([
        ...own.bundleDependencies,
        ...FOR_SIMULATORS,
        "cdktf",
        "constructs",
        "@cdktf/provider-aws",
        "@cdktf/provider-null",
      ]),
    );
  });
});
