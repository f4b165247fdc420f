/** Splits a Dockerfile into instructions and words, as https://docs.docker.com/reference/dockerfile/#format describes. */
import { parsed } from "../../contracts/attempt";

/** An instruction, on one line and without the content of its here-documents. */
export interface Instruction {
  /** In capitals. */
  readonly keyword: string;
  /** Options like `--from=build`, by their names. */
  readonly flags: ReadonlyMap<string, string>;
  readonly rest: string;
  /** The escape character of the file. */
  readonly escape: string;
  /** The index of its first line. */
  readonly start: number;
}

/** Stands in a word for a part that the Dockerfile alone does not determine. No path can have this character. */
export const UNKNOWN = "\0";

/** Variables that repeat each other could grow without bounds, and no path is longer than this. */
const LONGEST_WORD = 4096;
const DEEPEST_VARIABLE = 20;

/** The instructions of a Dockerfile. The builder reports mistakes, so this never throws. */
export function instructionsOf(text: string): Instruction[] {
  const lines = text.replace(/^\uFEFF/, "").split(/\r?\n/);
  const directives = lines.slice(
    0,
    lines.findIndex((line) => !/^\s*#\s*\w+\s*=/.test(line)),
  );
  const escape = directives.some((line) => /^\s*#\s*escape\s*=\s*`/i.test(line)) ? "`" : "\\";
  const instructions: Instruction[] = [];
  let [pending, ends, start] = ["", [] as string[], 0];
  for (const [index, line] of lines.entries()) {
    if (pending === "") start = index;
    if (ends.length > 0) {
      if ([`<<${line}`, `<<-${line.replace(/^\t+/, "")}`].includes(ends.at(-1) ?? "")) ends.pop();
    } else if (/^\s*(?:#|$)/.test(line)) continue;
    else if (line.trimEnd().endsWith(escape)) pending += line.trimEnd().slice(0, -1);
    else {
      const instruction = readInstruction(pending + line, escape, start);
      instructions.push(instruction);
      [pending, ends] = ["", hereDocuments(instruction).reverse()];
    }
  }
  return pending.trim() === "" ? instructions : [...instructions, readInstruction(pending, escape, start)];
}

function readInstruction(line: string, escape: string, start: number): Instruction {
  const [, keyword = "", options = "", rest = ""] = /^(\S+)\s*((?:--\S+\s+)*)(.*)$/s.exec(line.trim()) ?? [];
  const flags = [...options.matchAll(/--([^\s=]+)=?(\S*)/g)].map(
    ([, name = "", value = ""]) => [name, value] as const,
  );
  return { keyword: keyword.toUpperCase(), flags: new Map(flags), rest, escape, start };
}

/** Each as `<<NAME` or `<<-NAME`. */
function hereDocuments(instruction: Instruction): string[] {
  if (!["RUN", "COPY", "ADD", "ONBUILD"].includes(instruction.keyword)) return [];
  return rawWords(instruction)
    .filter((word) => /^\d*<<-?[^<]+$/.test(word))
    .map((word) => word.replace(/^\d+|["'\\]/g, ""));
}

/** The words between spaces, still with their quotes and variables. */
export function rawWords({ rest, escape }: Instruction): string[] {
  const words: string[] = [];
  let [word, quote, isEscaped] = ["", "", false];
  for (const sign of rest) {
    if (isEscaped) isEscaped = false;
    else if (sign === escape && quote !== "'") isEscaped = true;
    else if (sign === quote) quote = "";
    else if (quote === "" && `"'`.includes(sign)) quote = sign;
    else if (quote === "" && /\s/.test(sign)) {
      words.push(word);
      word = "";
      continue;
    }
    word += sign;
  }
  return [...words, word].filter((one) => one !== "");
}

/** The words of an instruction that may also be written as a JSON list. */
export function listedWords(instruction: Instruction): string[] {
  const list = parsed(instruction.rest);
  if (Array.isArray(list)) return list.map(String);
  return rawWords(instruction);
}

/**
 * A word without its quotes, and with the values of its variables.
 *
 * @param lookup gives `undefined` for a variable that is not set, and `UNKNOWN` for one that may be
 */
export function expand(word: string, escape: string, lookup: (name: string) => string | undefined): string {
  if (word.length > LONGEST_WORD) return UNKNOWN;
  let at = 0;
  const variable = (depth: number): string => {
    const [start, plain, name = "", operator = ""] =
      /^(?:(\w+)|\{(\w+)(:?[-+?])?)/.exec(word.slice(at)) ?? [];
    if (start === undefined) return "$";
    at += start.length;
    if (plain !== undefined) return lookup(plain) ?? "";
    return depth > DEEPEST_VARIABLE ? UNKNOWN : substitute(lookup(name), operator, until("}", depth + 1));
  };
  const until = (end: string, depth: number): string => {
    let text = "";
    for (let sign = word[at++]; sign !== undefined && sign !== end; sign = word[at++]) {
      if (end === "'") text += sign;
      else if (sign === escape) text += word[at++] ?? "";
      else if (sign === "$") text += variable(depth);
      else text += end !== '"' && `"'`.includes(sign) ? until(sign, depth) : sign;
    }
    return text.length > LONGEST_WORD ? UNKNOWN : text;
  };
  return until("", 0);
}

function substitute(value: string | undefined, operator: string, other: string): string {
  // Patterns, as in `${name%suffix}`, are not carried out.
  if (value === UNKNOWN || (operator === "" && other !== "")) return UNKNOWN;
  const isSet = operator.startsWith(":") ? Boolean(value) : value !== undefined;
  if (operator.endsWith("+")) return isSet ? other : "";
  return operator.endsWith("-") && !isSet ? other : (value ?? "");
}
