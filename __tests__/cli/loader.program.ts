import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const REPOSITORY = join(__dirname, "../..");
const { directory, remove } = temporaryDirectory();
const at = (name: string) => join(directory, name);
afterAll(remove);

it("compiles a file of the commands once, and again after a change that keeps its size and time", () => {
  for (const name of ["cli/loader", "node_modules/tsx"])
    fs.cpSync(join(REPOSITORY, name), at(name), { recursive: true, dereference: true });
  fs.symlinkSync(join(REPOSITORY, "node_modules/esbuild"), at("node_modules/esbuild"));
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
