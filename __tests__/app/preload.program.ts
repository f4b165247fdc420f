import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

const REPOSITORY = join(__dirname, "../..");
const CDKTF = "node_modules/cdktf";
const CACHE = "node_modules/.cache/cdktf-mesos-code";

let project: string;
beforeEach(() => {
  project = fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-preload-"));
  for (const file of ["preload", "stack-traces", "plain-packages", "cached-modules", "code-cache"])
    fs.cpSync(join(REPOSITORY, `lib/app/${file}.ts`), join(project, `lib/app/${file}.ts`));
  write(`${CDKTF}/package.json`, '{ "name": "cdktf", "main": "lib/index.js" }');
  write(`${CDKTF}/lib/index.js`, 'exports.word = require("./word");');
  write(`${CDKTF}/lib/word.js`, 'module.exports = "one";');
  write("lib/index.ts", 'import { word } from "cdktf"; export const text: string = `${word} cat`;');
  fs.symlinkSync(join(REPOSITORY, "node_modules/esbuild"), join(project, "node_modules/esbuild"));
});
afterEach(() => fs.rmSync(project, { recursive: true }));

it("uses its cache until a source changes, even if the file keeps its size and time", () => {
  expect(printed()).toBe("one cat");
  const { ino } = fs.statSync(cacheFile());
  expect(printed()).toBe("one cat");
  expect(fs.statSync(cacheFile()).ino).toBe(ino);

  edit(`${CDKTF}/lib/word.js`, "one", "two");
  edit("lib/index.ts", "cat", "dog");

  expect(printed()).toBe("two dog");
});

it("works with a damaged cache, and without a place for one", () => {
  printed();
  fs.truncateSync(cacheFile(), 100);
  expect(printed()).toBe("one cat");
  expect(fs.statSync(cacheFile()).size).toBeGreaterThan(100);

  fs.rmSync(join(project, CACHE), { recursive: true });
  write(CACHE, "not a folder");

  expect(printed()).toBe("one cat");
});

it("loads archiver and semver only when cdktf uses them", () => {
  write("node_modules/archiver/index.js", 'console.log("archiver"); module.exports = (kind) => kind;');
  write("node_modules/semver/index.js", 'console.log("semver"); exports.major = () => 1;');
  write(
    `${CDKTF}/lib/index.js`,
    `const archiver = require("archiver"), semver = require("semver");
     console.log("cdktf");
     exports.word = archiver("zip") + semver.major();`,
  );

  expect(printed()).toBe("cdktf\narchiver\nsemver\nzip1 cat");
});

it("leaves cdktn alone", () => {
  edit(`${CDKTF}/package.json`, "cdktf", "cdktn");

  expect(printed()).toBe("one cat");
  expect(fs.existsSync(join(project, CACHE))).toBe(false);
});

/** Output of a program that prints the library's text. */
function printed(): string {
  const program = 'require("./lib/app/preload"); process.stdout.write(require("./lib").text)';
  const args = ["--require", require.resolve("tsx/cjs"), "--eval", program];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: project, encoding: "utf8" });
  return `${stdout}${stderr}`;
}

function cacheFile(): string {
  const names = fs.readdirSync(join(project, CACHE));
  expect(names).toHaveLength(1);
  return join(project, CACHE, ...names);
}

function write(name: string, text: string): void {
  fs.mkdirSync(dirname(join(project, name)), { recursive: true });
  fs.writeFileSync(join(project, name), text);
}

function edit(name: string, before: string, after: string): void {
  const { atime, mtime } = fs.statSync(join(project, name));
  write(name, fs.readFileSync(join(project, name), "utf8").replace(before, after));
  fs.utimesSync(join(project, name), atime, mtime);
}
