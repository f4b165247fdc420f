/** Terraform normalizes Unicode in every value that it reads. This lets a secret with decomposed letters reach its task unchanged. */
import * as fs from "node:fs";
import { EXACT_SECRETS, exactSecret } from "../../lib/contracts/terraform-names";
import type { Template } from "../stacks/template";

/** An assignment in a file of variables, in HCL or in JSON. Its value is a quoted text or a heredoc. */
const ASSIGNMENT =
  /(?:^|[{,])\s*"?(?<name>[\w-]+)"?\s*[=:]\s*(?:"(?<quoted>(?:[^"\\\n]|\\.)*)"|<<(?<indent>-?)(?<end>[\w-]+)\r?\n(?<lines>[^]*?)^[ \t]*\k<end>\r?$)/gm;

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", f: "\f" };

/**
 * The environment variable with the original of each value that Terraform would change; empty if there is none.
 *
 * @param args of Terraform, with those that set variables
 */
export function exactSecrets(args: readonly string[], env: NodeJS.ProcessEnv): Record<string, string> {
  const base64 = (text: string) => Buffer.from(text).toString("base64");
  const pairs = decomposed(args, env).map(([, value]) => [base64(value.normalize("NFC")), base64(value)]);
  return pairs.length === 0 ? {} : { [`TF_VAR_${EXACT_SECRETS}`]: JSON.stringify(Object.fromEntries(pairs)) };
}

/** The names of a stack's sensitive variables whose values Terraform would change. */
export function decomposedSecrets(
  { variable = {} }: Template,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): string[] {
  const isSecret = (name: string) => (variable[name] as { sensitive?: boolean } | undefined)?.sensitive;
  return decomposed(args, env).flatMap(([name]) => (isSecret(name) ? name : []));
}

/**
 * Only a secret that a task gets as a whole can be restored. A URL that contains it, or a provider, would get another password.
 *
 * @throws Error if the stack has such a use of a secret with decomposed letters
 */
export function refuseChangedSecrets(
  template: Template,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): void {
  const changed = decomposedSecrets(template, args, env).find((name) => {
    const others = JSON.stringify({ ...template, variable: {} }).replaceAll(exactSecret(`var.${name}`), "");
    return new RegExp(`\\bvar\\.${name}(?![\\w-])`).test(others);
  });
  if (changed === undefined) return;
  throw new Error(
    `the variable ${changed} has decomposed letters, such as u with a separate U+0308, and the stack computes with it, so Terraform ` +
      "would change it; write it in Unicode's composed form (NFC), which is the value that Terraform has always used",
  );
}

/** Later values override earlier ones, as in Terraform. */
function decomposed(args: readonly string[], env: NodeJS.ProcessEnv): [name: string, value: string][] {
  const ofEnvironment = Object.entries(env).flatMap(([name, value = ""]): [string, string][] =>
    name.startsWith("TF_VAR_") ? [[name.slice("TF_VAR_".length), value]] : [],
  );
  const ofArguments = args.flatMap((arg, index): [string, string][] => {
    const [, option, given = args[index + 1] ?? ""] = /^--?(var|var-file)(?:=(.*))?$/s.exec(arg) ?? [];
    if (option === "var-file") return assignmentsIn(given);
    const [, name, value = ""] = /^([\w-]+)=(.*)/s.exec(given) ?? [];
    return option === "var" && name !== undefined ? [[name, value]] : [];
  });
  return [...new Map([...ofEnvironment, ...ofArguments])].filter(
    ([, value]) => value !== value.normalize("NFC"),
  );
}

function assignmentsIn(file: string): [string, string][] {
  // Terraform reports a missing file, and must be the first to read a pipe.
  if (!fs.statSync(file, { throwIfNoEntry: false })?.isFile()) return [];
  return [...fs.readFileSync(file, "utf8").matchAll(ASSIGNMENT)].map(
    ({ groups: { name = "", quoted, indent, lines = "" } = {} }) => {
      const text = quoted === undefined ? (indent ? unindented(lines) : lines) : unescaped(quoted);
      return [name, file.endsWith(".json") ? text : text.replace(/([$%])\1\{/g, "$1{")];
    },
  );
}

function unescaped(text: string): string {
  return text.replace(
    /\\(?:u(\p{AHex}{4})|U(00\p{AHex}{6})|(.))/gu,
    (all, short?: string, long?: string, sign = "") => {
      const code = Number.parseInt(short ?? long ?? "", 16);
      return code <= 0x10ffff ? String.fromCodePoint(code) : (ESCAPES[sign as string] ?? all.slice(1));
    },
  );
}

function unindented(lines: string): string {
  const width = Math.min(...(lines.match(/^[ \t]*(?=\S)/gm) ?? [""]).map(({ length }) => length));
  return lines.replace(new RegExp(`^[ \\t]{${width}}`, "gm"), "");
}
