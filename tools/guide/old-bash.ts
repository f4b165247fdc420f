/** What the runner needs for bash 3.2, which macOS has: it overlooks failures that newer versions report. */
import { spawnSync } from "node:child_process";

/** Text in which a line is no command: an escaped character, a comment, a quoted text or a here document. */
const NO_COMMANDS = String.raw`\\[^]|(?<!\S)#.*|'[^']*'|"(?:\\[^]|[^"\\])*"|(?<!<)<<-? *['"\\]?(\w+)[^]*?^\t*\1$`;

/** A line with only `[[ … ]]`, `(( … ))` or `( … )`, which does not continue the line before it. */
const COMPOUND = String.raw`(?<![&|]\s*|\\\n)^([ \t]*(?:\[\[ (?:(?! \]\]).)* \]\]|\(\(.*\)\)|\((?=.* )(?:(?!\) *&&).)*\)))(?=[ \t]*(?: #.*)?$)`;

/** Whether the bash on a `PATH` exits with 0 after an unset variable or a syntax error, if the script has a trap for `EXIT`. */
export function isOldBash(PATH: string | undefined): boolean {
  return (
    spawnSync("bash", ["-c", "set -eu; trap : EXIT; : $unset"], { env: { PATH }, stdio: "ignore" }).status ===
    0
  );
}

/** There, `set -e` ends a script only at a simple command. So each compound one gets a simple one after it, with the same exit code. */
export function withChecks(commands: string): string {
  return commands.replace(new RegExp(`${NO_COMMANDS}|${COMPOUND}`, "gm"), (text, _, compound?: string) =>
    compound === undefined ? text : `${compound}; __guide_return $?`,
  );
}
