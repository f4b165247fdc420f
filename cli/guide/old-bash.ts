/** Workarounds for the bash 3.2 of macOS, which overlooks failures that newer versions report. */
import { spawnSync } from "node:child_process";

const SIMPLY_QUOTED = String.raw`\\[^]|\$'(?:\\[^]|[^'\\])*'|'[^']*'`;

/** An escaped character or a quoted text. Double quotes may contain a `$( … )` with quotes of its own. */
const QUOTED = String.raw`${SIMPLY_QUOTED}|"(?:\\[^]|\$\((?:${SIMPLY_QUOTED}|"(?:\\[^]|[^"\\])*"|\([^()]*\)|[^()'"\\])*\)|[^"\\])*"`;

const COMMENT = String.raw`(?<![^\s;])#.*$`;

/** From `<<` to the end of the last here document of its line. */
const HERE_DOCUMENT = String.raw`(?<!<)<<(?:.*[^<\n]<<)?-? *(?:['"](?<quoted>[^'"\n]+)|\\?(?<word>[^\s'";&|<>()\\]+))[^]*?^\t*\k<quoted>\k<word>$`;

const TEST = String.raw`\[\[\s(?:${QUOTED}|(?!\s\]\]|\$')[^'"\\])*\s\]\]`;

/** Parentheses in pairs, up to a depth. A `case` or a here document could have single ones, so neither may be inside. */
function parentheses(depth: number): string {
  const inner = depth > 1 ? `|${parentheses(depth - 1)}` : "";
  return String.raw`\((?:${QUOTED}|${COMMENT}${inner}|(?!\bcase\s|<<|\$'|${COMMENT})[^()'"\\])*\)`;
}

const NO_COMMANDS = String.raw`${QUOTED}|${COMMENT}|${HERE_DOCUMENT}|${TEST}|\$\{[^}]*\}|(?=\(\(|(?<=[$=])\()${parentheses(4)}`;

/** A command starts on a new line, or after an operator, the head of a function or a pattern of `case`. Keywords may come between. */
const START = String.raw`(?<=(?:(?<!\\\n)^|;|&&|\|\||\(\)|(?:^|;;|\bin )[ \t]*[^\s()]+\))(?:[ \t]|\\\n)*(?:(?:then|do|else|\{)[ \t]+)*)`;

/** Here, parentheses enclose a pattern of `case`. */
const NO_PATTERN = String.raw`(?<!(?:;;|\bin)(?:\s|#.*\n)*)`;

/** A `[[ … ]]`, `(( … ))` or `( … )` that ends a list of commands. */
const COMPOUND = String.raw`(?=[[(])${START}${NO_PATTERN}(${TEST}|${parentheses(4)})(?=[ \t]*(?:;|$| #))`;

/** Whether the bash on a `PATH` exits with 0 after an unset variable or a syntax error, if the script has a trap for `EXIT`. */
export function isOldBash(PATH: string | undefined): boolean {
  return (
    spawnSync("bash", ["-c", "set -eu; trap : EXIT; : $unset"], { env: { PATH }, stdio: "ignore" }).status ===
    0
  );
}

/**
 * There, `set -e` ends a script only at a simple command. So each compound one gets a simple one after it, with the same exit code.
 * Braces keep the two together, so that a condition stays a condition.
 */
export function withChecks(commands: string): string {
  return commands.replace(new RegExp(`${COMPOUND}|${NO_COMMANDS}`, "gm"), (text, compound?: string) => {
    if (compound === undefined) return text;
    const checked = /^\([^(]/.test(text) ? `(${withChecks(text.slice(1, -1))})` : text;
    return `{ ${checked}; __guide_return $?; }`;
  });
}
