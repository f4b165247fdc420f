import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const LATE_MODULES = join(__dirname, "../../../client/stacks/late-modules.js");

/** Code with which esbuild imports a whole module: it copies the exports that exist at that moment. */
const IMPORT_ALL = `
const all = (module) => {
  const copy = Object.create(Object.getPrototypeOf(module));
  if (!module.__esModule) copy.default = module;
  for (const name of Object.getOwnPropertyNames(module)) copy[name] = module[name];
  return copy;
};`;

describe("the converter of HCL in a CLI", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  it.each([
    ["require", 'require("@cdktf/hcl2cdk")'],
    ["import *", 'all(require("@cdktf/hcl2cdk"))'],
  ])("is loaded when it is used, and not before: %s", (_how, load) => {
    const folder = join(directory, "node_modules/@cdktf/hcl2cdk");
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "index.js"), 'console.log("loaded"); exports.convert = () => "converted";');
    const program = `${IMPORT_ALL} const hcl = ${load}; console.log("begins"); console.log(hcl.convert());`;
    writeFileSync(join(directory, "cli.js"), program);

    const said = execFileSync(process.execPath, ["--require", LATE_MODULES, "cli.js"], { cwd: directory });

    expect(said.toString().trim().split("\n")).toEqual(["begins", "loaded", "converted"]);
  });
});
