import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Clone } from "../../../development/ci/clone";
import { readRecord } from "../../../development/ci/record";
import { STAGES } from "../../../development/ci/stages";
import { matching, TEST_FILE } from "../../../development/ci/test-files";
import { searchOrder } from "../../../development/mutants/search-order";

const ROOT = join(__dirname, "../../..");
const TESTS = new Clone(ROOT).testFiles();
const STEPS = STAGES.flatMap(({ steps }) => steps);
const NAMES = [...STAGES, ...STEPS].map(({ name }) => name);

const git = (...args: string[]): string => execFileSync("git", args, { cwd: ROOT, encoding: "utf8" }).trim();

describe("the table of stages", () => {
  it("has each test file in exactly one step", () => {
    const owned = STEPS.flatMap(({ files = [], repeats }) => (repeats ? [] : matching(files, TESTS)));

    expect(TESTS).toContain("__tests__/development/ci/stages.test.ts");
    expect(owned.sort()).toEqual([...TESTS].sort());
  });

  it("misses no tests in a file with another suffix", () => {
    const declaration = "^(describe|it|test)[A-Za-z]*[(.]";
    const files = [
      ...git("grep", "--untracked", "-lE", declaration, "--", "__tests__/*.ts").split("\n"),
      ...git("ls-files", ":(glob)__tests__/**/*.*.ts").split("\n"),
    ];

    expect([...new Set(files)].filter((file) => !TEST_FILE.test(file))).toEqual([]);
  });

  it("has no pattern that matches nothing", () => {
    const patterns = STEPS.flatMap(({ files = [] }) => files.map((pattern) => pattern.replace(/^!/, "")));

    expect(patterns.filter((pattern) => matching([pattern], TESTS).length === 0)).toEqual([]);
  });

  it("gives each name one meaning", () => {
    const names = STAGES.flatMap(({ name, steps }) => [
      ...new Set([name, ...steps.map((step) => step.name)]),
    ]);

    expect(names.filter((name, index, all) => all.indexOf(name) < index)).toEqual([]);
  });

  it("begins with the README's test command", () => {
    expect(STEPS[0]?.commands).toEqual([expect.stringMatching(/^npm test /)]);
  });

  it("agrees with its page and the record", () => {
    const page = readFileSync(join(ROOT, "development/ci/README.md"), "utf8");

    expect(STAGES.map(({ name }) => name).filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
    expect(NAMES).toEqual(expect.arrayContaining([...readRecord(ROOT).keys()]));
  });

  it("has a stage for each claim in the README's table of what is tested", () => {
    const [, table = ""] =
      /^\| stages \|.*\n.*\n((?:\|.*\n)+)/m.exec(readFileSync(join(ROOT, "README.md"), "utf8")) ?? [];
    const named = table
      .trim()
      .split("\n")
      .flatMap((row) => row.split("|")[1]?.trim().split(", "));

    expect(STAGES.map(({ name }) => `\`${name}\``)).toEqual(expect.arrayContaining(named));
  });
});

it("a search for mutants takes changed rules and tests first, and the rest from any start", () => {
  const all = [..."abcde"].map((name) => ({ file: name, test: `${name}.test` }));

  const order = searchOrder(all, ["machines/b", "__tests__/launcher/e.test"], 3);

  expect(order.map(({ file }) => file).join("")).toBe("ebdac");
});
