import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { copyInstalled, lockedPackages } from "../../cli/new-project/install";
import { newProject } from "../../cli/new-project/new-project";
import { addToCache, hashSources, takeCached } from "../../cli/new-project/package-cache";
import { projectName } from "../../cli/new-project/application-name";
import { writeTemplate } from "../../cli/new-project/template-files";
import { variableFiles } from "../../client/terraform/variables";
import { planFor } from "./new-project/support";

let parent: string;
beforeEach(() => (parent = fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-new-"))));
afterEach(() => fs.rmSync(parent, { recursive: true }));

/** Writes a file below `parent`. @returns its path */
function write(name: string, content: string | Buffer = ""): string {
  const file = join(parent, name);
  fs.mkdirSync(dirname(file), { recursive: true });
  fs.writeFileSync(file, content);
  return file;
}

it.each([
  ["/home/me/My Café.2", "my-cafe-2"],
  ["2024-sg-shop", "shop"],
  ["日本", "app"],
  [`${"a".repeat(31)}_b`, "a".repeat(31)],
])("the project in %s is called %s", (folder, name) => {
  expect(projectName(folder)).toBe(name);
});

it.each([
  ["blog/deploy", "blog-deploy"],
  ["shop/infra/cluster", "shop-cluster"],
  ["blog/notes", "notes"],
])("the cluster of %s on own hosts is called %s", async (folder, name) => {
  writeTemplate(join(parent, folder), await planFor(["--hosts"]));

  expect(fs.readFileSync(join(parent, folder, "main.ts"), "utf8")).toContain(`clusterName: "${name}"`);
});

it.each(["aws", "hosts"] as const)(
  "a project for %s has a short program, and a private password for each secret",
  async (kind) => {
    const project = join(parent, "notes");
    const read = (file: string) => fs.readFileSync(join(project, file), "utf8");

    writeTemplate(project, await planFor(kind === "aws" ? [] : ["--hosts"]));

    const program = read("main.ts");
    expect(program.trimEnd().split("\n").length).toBeLessThanOrEqual(45);
    // tsc would not notice a misspelt property in an object that is spread into another
    expect(program).not.toContain("...");
    expect(program).toContain('clusterName: "notes"');
    const secrets = [...program.matchAll(/fromVariable\(stack, "(\w+)"\)/g)].map(([, name]) => name);
    expect(read("secrets.auto.tfvars").match(/^\w+(?= = "[0-9a-f]{48}"$)/gm)).toEqual(secrets);
    expect(variableFiles(project)).toEqual([join(project, "secrets.auto.tfvars")]);
    expect(fs.statSync(join(project, "secrets.auto.tfvars")).mode & 0o777).toBe(0o600);
    expect(read(".gitignore")).toMatch(/^secrets\.auto\.tfvars$/m);
    expect(read(".gitignore")).toMatch(/^\.cluster-secrets\/$/m);
  },
);

describe("newProject", () => {
  const interrupted = (folder: string) =>
    newProject({ folder, hosts: true, print: () => undefined, signal: AbortSignal.abort() });

  it("leaves a folder with files alone, and a file too", async () => {
    fs.writeFileSync(join(parent, "mine"), "");

    await expect(interrupted(parent)).rejects.toThrow(`got "${parent}", which contains "mine"`);
    await expect(interrupted(join(parent, "mine"))).rejects.toThrow("the folder must be new or empty");
    expect(fs.readdirSync(parent)).toEqual(["mine"]);
  });

  it("accepts a folder that only the Finder has written to", async () => {
    fs.writeFileSync(join(parent, ".DS_Store"), "");

    await expect(interrupted(parent)).rejects.toThrow("interrupted");
    expect(fs.readdirSync(parent)).toEqual([".DS_Store"]);
  });

  it.each([".", "new/notes"])("removes its files in %s if it does not finish", async (folder) => {
    await expect(interrupted(join(parent, folder))).rejects.toThrow(
      "interrupted\nno project was created, and its files are removed",
    );

    expect(fs.readdirSync(parent)).toEqual([]);
  });
});

describe("the cache of packages", () => {
  const environment = process.env;
  const cached = () => fs.readdirSync(join(parent, "cache/cdktf-mesos/packages"));
  const tarball = (folder: string) => write(`${folder}/a.tgz`, gzipSync(folder));
  beforeEach(() => (process.env = { ...environment, XDG_CACHE_HOME: join(parent, "cache") }));
  afterEach(() => (process.env = environment));

  it("has another hash after each change of the sources, but not of node_modules", () => {
    const file = write("lib/deep/a", "1");
    const changes = [
      () => write("lib/node_modules/other"),
      () => write("lib/deep/a", "2"),
      () => fs.chmodSync(file, 0o755),
      () => fs.renameSync(file, `${file}b`),
      () => write("LICENSE"),
    ];
    const hash = () => hashSources(parent, ["lib", "LICENSE"]);
    const first = hash();

    const hashes = changes.map((change) => (change(), hash()));

    expect(hashes[0]).toBe(first);
    expect(new Set(hashes).size).toBe(changes.length);
  });

  it("returns the tarball of the same hash only", () => {
    const [first, second] = [tarball("first"), tarball("second")];
    addToCache("1", first);

    expect(takeCached("2", second)).toBe(false);
    expect(takeCached("1", second)).toBe(true);
    expect(fs.readFileSync(second)).toEqual(fs.readFileSync(first));
  });

  it.each([
    fs.rmSync,
    (file: string) => fs.truncateSync(file, 20),
    (file: string) => fs.truncateSync(file, 0),
  ])("repairs an entry with a missing or damaged file (%#)", (damage) => {
    addToCache("1", tarball("first"));
    damage(join(parent, "cache/cdktf-mesos/packages/1-a.tgz"));

    expect(takeCached("1", tarball("second"))).toBe(false);
    addToCache("1", tarball("second"));
    expect(takeCached("1", tarball("third"))).toBe(true);
  });

  it("keeps the ten newest files", () => {
    for (let age = 1; age <= 10; age++)
      fs.utimesSync(write(`cache/cdktf-mesos/packages/old-${age}`), 0, 100 - age);

    addToCache("1", tarball("first"));

    expect(cached()).toHaveLength(10);
    expect(cached()).toEqual(expect.arrayContaining(["1-a.tgz", "old-9"]));
  });

  it("is left out if it cannot be written", () => {
    write("cache");

    addToCache("1", tarball("first"));

    expect(takeCached("1", tarball("second"))).toBe(false);
  });
});

describe("the packages of a clone", () => {
  const origin = () => ({ library: join(parent, "clone"), isClone: true });
  const packages = {
    "node_modules/cdktf": { dependencies: { inner: "1" }, optionalDependencies: { "for-windows": "1" } },
    "node_modules/cdktf/node_modules/inner": { dependencies: { "@scope/deep": "1", cdktf: "1" } },
    "node_modules/@scope/deep": { version: "1.0.0", integrity: "a" },
    "node_modules/cdktf-other": {
      dependencies: { jest: "1" },
      resolved: "https://example.com/a.tgz",
      integrity: "b",
    },
    "node_modules/jest": { name: "@real/name", version: "2.0.0", integrity: "c" },
    "node_modules/ssh2": {},
    "node_modules/cdktf-mesos-tools": { resolved: "tools" },
  };
  beforeEach(() => write("clone/package-lock.json", JSON.stringify({ packages })));

  it("are copied if the project needs them, with their commands", async () => {
    write("clone/package.json", JSON.stringify({ dependencies: { ssh2: "1" } }));
    for (const place of Object.keys(packages)) write(`clone/${place}/run`);
    fs.mkdirSync(join(parent, "clone/node_modules/.bin"));
    for (const name of ["cdktf", "jest"])
      fs.symlinkSync(`../${name}/run`, join(parent, "clone/node_modules/.bin", name));

    await copyInstalled(join(parent, "notes"), origin(), new AbortController().signal);

    const copied = (folder: string) => fs.readdirSync(join(parent, "notes/node_modules", folder));
    expect(copied(".")).toEqual([".bin", "@scope", "cdktf", "ssh2"]);
    expect(copied("@scope/deep")).toEqual(["run"]);
    expect(copied(".bin")).toEqual(["cdktf"]);
  });

  it("give the newest compiler the name typescript, and the earlier one to the packages that need it", async () => {
    const compilers = {
      "node_modules/cdktf": { dependencies: { typescript: "6" } },
      "node_modules/typescript": { bin: { tsc: "bin/tsc" } },
      "node_modules/@typescript/native": { bin: { tsc: "bin/tsc" } },
    };
    write("clone/package.json", JSON.stringify({ dependencies: {} }));
    write("clone/package-lock.json", JSON.stringify({ packages: compilers }));
    write("clone/node_modules/.package-lock.json");
    for (const place of Object.keys(compilers)) write(`clone/${place}/bin/tsc`, place);
    write("notes/package.json");

    await copyInstalled(join(parent, "notes"), origin(), new AbortController().signal);

    const commands = [".", "cdktf/node_modules"].map((folder) =>
      join(parent, "notes/node_modules", folder, ".bin/tsc"),
    );
    expect(commands.map((file) => fs.readFileSync(file, "utf8"))).toEqual([
      "node_modules/@typescript/native",
      "node_modules/typescript",
    ]);
    expect(commands.map((file) => fs.statSync(file).nlink)).toEqual([2, 2]);
  });

  it("get the addresses that the lock file omits", () => {
    expect(Object.values(lockedPackages(origin())).flatMap(({ resolved }) => resolved ?? [])).toEqual([
      "https://registry.npmjs.org/@scope/deep/-/deep-1.0.0.tgz",
      "https://example.com/a.tgz",
      "https://registry.npmjs.org/@real/name/-/name-2.0.0.tgz",
    ]);
  });
});
