import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const REPOSITORY = join(__dirname, "../..");
const { directory, remove } = temporaryDirectory();
const at = (name: string) => join(directory, name);
afterAll(remove);

beforeAll(() => {
  for (const name of ["cli/loader", "node_modules/tsx"])
    fs.cpSync(join(REPOSITORY, name), at(name), { recursive: true, dereference: true });
  fs.symlinkSync(join(REPOSITORY, "node_modules/esbuild"), at("node_modules/esbuild"));
});

it("compiles a file of the commands once, and again after a change that keeps its size and time", () => {
  fs.writeFileSync(at("cli/main.js"), 'require("./loader"); require("./word.ts");');
  const run = (word: string) => {
    fs.writeFileSync(at("cli/word.ts"), `console.log("${word}" as string, require.main?.id);`);
    fs.utimesSync(at("cli/word.ts"), 1, 1);
    const { stdout, stderr } = spawnSync(process.execPath, [at("cli/main.js")], { encoding: "utf8" });
    const cache = at("node_modules/.cache/cdktf-mesos-commands");
    return { printed: `${stdout}${stderr}`, saved: fs.statSync(join(cache, ...fs.readdirSync(cache))).ino };
  };

  const first = run("one");

  expect(first.printed).toBe("one .\n");
  expect(run("one")).toEqual(first);
  expect(run("two").printed).toBe("two .\n");
});

it("starts no compiler once all is cached, and uses tsx where it cannot save a cache", () => {
  fs.writeFileSync(at("cli/folder.js"), 'require("./loader"); require("./folder/");');
  fs.mkdirSync(at("cli/folder"));
  fs.writeFileSync(at("cli/folder/index.ts"), "console.log(compilers() as string);");
  const compilers = `globalThis.compilers = () => ["tsx/dist", "esbuild/lib"].filter((one) => Object.keys(require.cache).some((file) => file.includes(one))).join();`;
  const run = () =>
    spawnSync(process.execPath, ["-e", `${compilers} require("./cli/folder.js")`], {
      cwd: directory,
      encoding: "utf8",
    }).stdout;
  run();

  expect(run()).toBe("\n");
  fs.rmSync(at("node_modules/.cache"), { recursive: true });
  fs.writeFileSync(at("node_modules/.cache"), "");
  expect(run()).toContain("tsx/dist");
});

it("does not bundle the cache where the packages are read-only", () => {
  fs.rmSync(at("node_modules/.cache"), { recursive: true, force: true });
  // Root may write everywhere.
  const script = `
    require("node:fs").accessSync = () => { throw new Error("EACCES"); };
    const load = require("node:module").prototype.require;
    require("node:module").prototype.require = function (id) { if (this.id.endsWith("loader/index.js")) console.log(id); return load.call(this, id); };
    require("./cli/loader");`;
  const { stdout } = spawnSync(process.execPath, ["-e", script], { cwd: directory, encoding: "utf8" });

  expect(stdout.split("\n").filter((id) => /^(?:esbuild|tsx)/.test(id))).toEqual(["tsx/cjs"]);
});
