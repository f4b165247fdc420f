/** The commands and options that the manual of `DOCUMENTED_RELEASE` shows must keep working. The changelog lists each exception here. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { checkOutRelease, DOCUMENTED_RELEASE } from "../../development/package/extract-commit";
import { readJson } from "../../cli/new-project/json-file";
import { REPOSITORY } from "../docs/pages";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { MANUAL, manualIn, textOf } from "./manual";

/** The command lines that are refused on purpose, like `deploy --pull`. */
const REMOVED: readonly string[] = [];

/**
 * Prints all that the commands in the current folder accept: each name, each option like `logs --since VALUE`, and the numbers of
 * arguments up to 4.
 */
const DESCRIBE = `
require("tsx/cjs");
const { COMMANDS, loadCommand } = require("./cli/commands/index.ts");
const { addClusterOptions } = require("./cli/command-line/cluster-options.ts");
const flagsOf = ({ long, short, required, optional }) =>
  [long, short].filter(Boolean).flatMap((flag) => required ? flag + " VALUE" : optional ? [flag, flag + " VALUE"] : flag);
const accepts = (args, count) =>
  count >= args.filter((one) => one.required).length && (count <= args.length || args.at(-1)?.variadic);
console.log(JSON.stringify(COMMANDS.flatMap(({ name, kind }) => {
  const { options, registeredArguments } = kind === "cluster" ? addClusterOptions(loadCommand(name)) : loadCommand(name);
  const counts = [0, 1, 2, 3, 4].filter((count) => accepts(registeredArguments, count));
  return [...options.flatMap(flagsOf), ...counts.map((count) => "with " + count + " arguments")].map((words) => name + " " + words);
})));`;

function syntaxOf(cwd: string): string[] {
  return JSON.parse(
    execFileSync(process.execPath, ["--eval", DESCRIBE], { cwd, encoding: "utf8" }),
  ) as string[];
}

const { directory, remove } = temporaryDirectory();
afterAll(remove);

let manual: string;
beforeAll(() => {
  checkOutRelease(directory, DOCUMENTED_RELEASE, [...MANUAL, "tools"]);
  manual = textOf(manualIn(directory));
});

const manifestIn = (folder: string) =>
  readJson<Record<"bin" | "scripts", object>>(join(folder, "package.json"));

describe(`the manual of ${DOCUMENTED_RELEASE}`, () => {
  it("shows only commands and options that still exist", () => {
    const options = new Set(manual.match(/(?<![\w-])--?[a-z][\w-]*/gi));
    const shown = syntaxOf(directory).filter((line) => {
      const [, word = ""] = line.split(" ");
      return !word.startsWith("-") || options.has(word);
    });

    const today = new Set(syntaxOf(REPOSITORY));

    expect(shown).toEqual(expect.arrayContaining(["deploy --auto-approve", "status --stack VALUE"]));
    expect(shown.filter((line) => !today.has(line))).toEqual(REMOVED);
  });

  it("shows only programs and npm scripts that still exist", () => {
    const [released, today] = [manifestIn(directory), manifestIn(REPOSITORY)];
    const scripts = [...manual.matchAll(/npm run (?:--silent )?([a-z][\w:-]*)/g)].map(([, name]) => name);

    expect(today.bin).toMatchObject(released.bin);
    expect(scripts).toContain("build");
    expect(Object.keys(today.scripts)).toEqual(expect.arrayContaining(["start", "test", ...scripts]));
  });
});
