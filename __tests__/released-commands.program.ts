import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { checkOutRelease, RELEASES } from "../development/package/extract-commit";
import { temporaryDirectory } from "./tools/simulation/rehearsal/support";

const REPOSITORY = join(__dirname, "..");
const PROGRAMS = ["cdktf-mesos", "cdktf-mesos-tools", "sock-shop"];

/** The words that a command accepts. */
interface Syntax {
  readonly name: string;
  /** Like `--follow`, or `--since VALUE`. */
  readonly flags: string[];
  /** The numbers of arguments, up to 4. */
  readonly counts: number[];
}

/** Makes a program print the `Syntax` of its commands, instead of running one. */
const DESCRIBE = `
const flagsOf = ({ long, short, required, optional }) =>
  [long, short].filter(Boolean).flatMap((flag) => required ? flag + " VALUE" : optional ? [flag, flag + " VALUE"] : flag);
const accepts = (args, count) =>
  count >= args.filter((one) => one.required).length && (count <= args.length || args.at(-1)?.variadic);
require("commander").Command.prototype.parseAsync = async function () {
  console.log(JSON.stringify(this.commands.map((command) => ({
    name: command.name(),
    flags: command.options.flatMap(flagsOf),
    counts: [0, 1, 2, 3, 4].filter((count) => accepts(command.registeredArguments, count)),
  }))));
};`;

/** Since 0.4.0, the programs are aliases of one, which loads only the command that it runs. This one has them all. */
const ALL_COMMANDS = `
require("tsx/cjs");
const { COMMANDS, loadCommand } = require("./tools/commands/index.ts");
const { program } = require("commander");
for (const { name } of COMMANDS) program.addCommand(loadCommand(name));
program.parseAsync();`;

function commandsOf(program: string, cwd = REPOSITORY): Syntax[] {
  const options = { cwd, encoding: "utf8" } as const;
  return JSON.parse(execFileSync(process.execPath, ["--eval", DESCRIBE + program], options));
}

describe("the commands of earlier releases", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  let today: Map<string, Syntax>;
  beforeAll(() => {
    today = new Map(commandsOf(ALL_COMMANDS).map((one) => [one.name, one]));
  });

  it.each(RELEASES)("still accept the flags and arguments of %s", (release) => {
    const checkout = join(directory, release);
    mkdirSync(checkout);
    checkOutRelease(checkout, release, ["tools"]);
    // The first two releases import this package, but use it only in a load test.
    mkdirSync(join(checkout, "tools/node_modules"));
    writeFileSync(join(checkout, "tools/node_modules/autocannon.js"), "");
    const programs = PROGRAMS.map((name) => join(checkout, `tools/bin/${name}.js`));
    const released = existsSync(join(checkout, "tools/bin/program.ts"))
      ? commandsOf(ALL_COMMANDS, checkout)
      : programs
          .filter((file) => existsSync(file))
          .flatMap((file) => commandsOf(`require(${JSON.stringify(file)});`));

    const refused = released.flatMap(({ name, flags, counts }) => [
      ...flags.filter((flag) => !today.get(name)?.flags.includes(flag)).map((flag) => `${name} ${flag}`),
      ...counts
        .filter((count) => !today.get(name)?.counts.includes(count))
        .map((count) => `${name} with ${count} arguments`),
    ]);

    expect(released.map(({ name }) => name)).toEqual(expect.arrayContaining(["rehearse", "status"]));
    expect(refused).toEqual([]);
  });
});
