import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { transformSync } from "esbuild";
import { redirectCoreImports } from "../../../cli/new-project/core-imports";

const LIB = "node_modules/cdktf-mesos/lib";
const MODULES = ["cdktf", "@cdktf/provider-aws/lib/vpc", "@cdktf/provider-null/lib/resource"];

let project: string;

function write(name: string, text: string): void {
  mkdirSync(dirname(join(project, name)), { recursive: true });
  writeFileSync(join(project, name), text);
}

/** Installs a module whose value and type tell where they come from. */
function install(name: string, value = JSON.stringify(name)): void {
  write(`node_modules/${/^(?:@[^/]+\/)?[^/]+/.exec(name)?.[0]}/package.json`, "{}");
  write(`node_modules/${name}/index.js`, `exports.origin = ${value};`);
  write(`node_modules/${name}/index.d.ts`, `export type Origin = "${name}";`);
}

/** The origins of what the library loads. */
function loaded(folder = "."): unknown {
  const args = ["--print", `JSON.stringify(require("cdktf-mesos/lib/task/origins"))`];
  return JSON.parse(execFileSync(process.execPath, args, { cwd: join(project, folder), encoding: "utf8" }));
}

/** @throws Error unless the library's type comes from this module */
function checkType(expected: string): void {
  write(
    "main.ts",
    `import type { Own } from "./${LIB}/task/origins";\nexport const own: Own = "${expected}";`,
  );
  const compiler = join(__dirname, "../../../node_modules/@typescript/native/bin/tsc");
  execFileSync(process.execPath, [compiler, "--noEmit", "--strict", "main.ts"], { cwd: project });
}

beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), "core-imports-"));
  for (const name of MODULES) install(name, name.includes("null") ? 'require("cdktf").origin' : undefined);
  for (const name of [
    "private/core-packages",
    "contracts/attempt",
    "contracts/existence",
    "contracts/text-file",
  ]) {
    const source = readFileSync(join(__dirname, `../../../lib/${name}.ts`), "utf8");
    write(`${LIB}/${name}.js`, transformSync(source, { loader: "ts", format: "cjs" }).code);
  }
  write(
    `${LIB}/task/origins.js`,
    `module.exports = [${MODULES.map((name) => `require("${name}").origin`).join()}];`,
  );
  write(
    `${LIB}/task/origins.d.ts`,
    'import { Origin } from "@cdktf/provider-aws/lib/vpc";\nexport type Own = Origin;',
  );
  redirectCoreImports(join(project, LIB));
});
afterEach(() => rmSync(project, { recursive: true }));

it("uses cdktf by default, also beside the package that cdktn's CLI brings", () => {
  install("cdktn");
  write("package.json", JSON.stringify({ dependencies: { cdktf: "*", "cdktn-cli": "*" } }));

  expect(loaded()).toEqual(["cdktf", "@cdktf/provider-aws/lib/vpc", "cdktf"]);
  checkType("@cdktf/provider-aws/lib/vpc");
});

it("uses CDK Terrain in a project that names it, also below a provider of cdktf", () => {
  for (const name of ["cdktn", "@cdktn/provider-aws/lib/vpc"]) install(name);
  write("package.json", JSON.stringify({ dependencies: { cdktn: "*" } }));

  expect(loaded()).toEqual(["cdktn", "@cdktn/provider-aws/lib/vpc", "cdktn"]);
  checkType("@cdktn/provider-aws/lib/vpc");
});

it("follows the nearest project of a workspace", () => {
  install("cdktn");
  write("package.json", JSON.stringify({ devDependencies: { cdktn: "*" } }));
  write("old/package.json", JSON.stringify({ dependencies: { cdktf: "*" } }));
  write("new/package.json", JSON.stringify({ type: "commonjs" }));

  expect([loaded("old"), loaded("new")]).toEqual([
    expect.arrayContaining(["cdktf"]),
    expect.not.arrayContaining(["cdktf"]),
  ]);
});
