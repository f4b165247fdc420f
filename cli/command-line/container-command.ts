/** The command line of `exec` and `run`, which follows that of Docker Compose. */
import { Command, Option, type ParseOptionsResult } from "commander";
import { collect, parser } from "./parsers";

/** The options that both commands have. */
export interface ContainerOptions {
  readonly env?: readonly string[];
  readonly user?: string;
  readonly workdir?: string;
  /** False with `-T`. */
  readonly TTY: boolean;
  /** False with `--no-tty`. */
  readonly tty?: boolean;
}

const user = parser(
  "a user like app, 1000 or app:web",
  (text) => /^\w[\w.-]*\$?(:\w[\w.-]*)?$/.exec(text)?.[0],
);
const folder = parser("an absolute path, like /app", (text) => /^\/.*$/.exec(text)?.[0]);

/** The options that choose a cluster. They also count after a command that has no options of its own. */
const CHOICE = /^--(stack|cluster|key)(=|$)/;

/** Takes the `ContainerOptions`, a name, and a command that keeps its own options without `--`, as in `exec db psql -U x`. */
export class ContainerCommand extends Command {
  private isMarkAdded = false;

  constructor(name: "exec" | "run") {
    super(name);
    this.option(
      "-e, --env <name[=value]>",
      "set a variable; without a value, to the one it has here. Can be repeated",
      collect,
    )
      .option("-u, --user <user[:group]>", "run as this user, by name or number", user)
      .option("-w, --workdir <path>", "run in this folder", folder)
      .option("-T, --no-TTY", "give the command no terminal")
      // These two are the default.
      .addOption(new Option("-i, --interactive").hideHelp())
      .addOption(new Option("-t, --tty").hideHelp())
      .addOption(new Option("--no-tty").hideHelp());
  }

  public override parseOptions(args: string[]): ParseOptionsResult {
    const start = nextOperand(args, nextOperand(args, 0, this.options) + 1, this.options);
    const given = args.slice(start);
    const [first] = optionsIn(given);
    // `exec web ls -- -l` runs `ls -l`.
    this.isMarkAdded = first !== undefined && !(first === "--" && this.name() === "exec");
    return super.parseOptions(this.isMarkAdded ? [...args.slice(0, start), "--", ...given] : args);
  }

  /** Takes the options out of a command without `--` before it, if all of them match, as in `run alpine env --memory 64`. */
  public withoutOptions(given: string[], ours: RegExp): string[] {
    const options = optionsIn(given.slice(0, [...given, "--"].indexOf("--")));
    return this.isMarkAdded && options.every((arg) => ours.test(arg))
      ? super.parseOptions(given).operands
      : given;
  }
}

function optionsIn(given: readonly string[]): string[] {
  return given.filter((arg) => /^-./.test(arg) && !CHOICE.test(arg));
}

/** Parses `--env`. Commander must not do this, because its errors would print the value, which may be secret. */
export function variablesOf({ env = [] }: Pick<ContainerOptions, "env">): Record<string, string> {
  return Object.fromEntries(env.map(variable));
}

function variable(text: string): [string, string] {
  const [, name, given] = /^([!-<>-~]+)(?:=(.*))?$/s.exec(text) ?? [];
  if (name === undefined)
    throw new Error("--env must be NAME or NAME=VALUE, with a name of ASCII characters without blanks");
  const value = given ?? process.env[name];
  if (value === undefined)
    throw new Error(`--env ${name} is not set on this computer; export it, or write ${name}=VALUE`);
  return [name, value];
}

/** Whether the command gets a terminal. One would change the line ends of output that goes to a file. */
export function wantsTerminal({ TTY, tty = true }: ContainerOptions): boolean {
  return TTY && tty && process.stdin.isTTY === true && process.stdout.isTTY === true;
}

/** Index of the next argument that is no option and no value of one; beyond the last if there is none before `--`. */
function nextOperand(args: readonly string[], from: number, options: readonly Option[]): number {
  const takesValue = (flag: string) =>
    options.some((one) => one.required && [one.short, one.long].includes(flag));
  const known = ["-h", "--help", ...options.flatMap((one) => [one.short, one.long])];
  for (let at = from; at < args.length && args[at] !== "--"; at++) {
    const arg = args[at] ?? "";
    if (!arg.startsWith("-")) return at;
    const flags = arg.startsWith("--") ? [arg] : [...arg.slice(1)].map((letter) => `-${letter}`);
    // After the name, it is for the entrypoint, as in `run --entrypoint sh web -c date`.
    if (from > 0 && !known.includes(flags[0]?.split("=")[0] ?? "")) return at;
    if (flags.findIndex(takesValue) === flags.length - 1) at++;
  }
  return args.length;
}
