import * as fs from "node:fs";
import * as path from "node:path";
import { exists } from "../../lib/contracts/existence";
import { isStray } from "../../lib/contracts/stray-files";
import { decodeText } from "../../lib/contracts/text-file";
import type { Template } from "../stacks/template";

/** Values for Terraform's variables from the command line. */
export interface VariableOptions {
  /** Each is `NAME=VALUE`. */
  readonly var?: readonly string[];
  readonly varFile?: readonly string[];
}

/**
 * Checks the options against all stacks that get them. No error shows a value, which may be a secret.
 *
 * @throws Error for a missing file, or a variable that no stack has
 */
export function checkVariables(options: VariableOptions, templates: readonly Template[]): void {
  for (const file of options.varFile ?? []) {
    if (!exists(file))
      throw new Error(`--var-file must be a file, got ${JSON.stringify(file)}, which does not exist`);
  }
  const known = [...new Set(templates.flatMap(({ variable = {} }) => Object.keys(variable)))].sort();
  for (const text of options.var ?? []) {
    if (!text.includes("=")) throw new Error("--var must be NAME=VALUE, got a text without =");
    if (known.includes(variableName(text))) continue;
    throw new Error(
      `--var must name a variable, got ${JSON.stringify(variableName(text))}; the stacks have ${known.join(", ") || "none"}`,
    );
  }
}

/**
 * Terraform's arguments for the variables of a stack. `--var` overrides the files. Terraform refuses one that the stack does
 * not declare, so it gets only its own.
 */
export function variableArguments(
  project: string,
  { variable = {} }: Template,
  options: VariableOptions,
): string[] {
  const files = [...variableFiles(project), ...(options.varFile ?? []).map((file) => path.resolve(file))];
  return [
    ...files.map((file) => `-var-file=${file}`),
    ...(options.var ?? []).filter((text) => variableName(text) in variable).map((text) => `-var=${text}`),
  ];
}

function variableName(text: string): string {
  return text.slice(0, text.indexOf("="));
}

/** Names of the files with variables that `cdktf` gives Terraform by itself, in its order. */
const NAMES = [
  /^terraform\.tfvars$/,
  /^terraform\.tfvars\.json$/,
  /\.auto\.tfvars$/,
  /\.auto\.tfvars\.json$/,
];

/** Absolute paths of these files in a project. Terraform does not find them, because it runs in the folder of a stack. */
export function variableFiles(project: string): string[] {
  const files = fs
    .readdirSync(project)
    .filter((name) => !isStray(name))
    .sort();
  return NAMES.flatMap((name) => files.filter((file) => name.test(file))).map((file) =>
    path.resolve(project, file),
  );
}

/** The text or number in a variable: from the last argument that sets it, or else the environment or its default. */
export function variableValue(
  name: string,
  { variable }: Template,
  args: readonly string[],
): string | undefined {
  const value = givenValues(args, process.env).get(name) ?? variable?.[name]?.default;
  return typeof value === "string" || typeof value === "number" ? String(value) : undefined;
}

/** The values that the environment and Terraform's arguments set. Later ones override earlier ones. */
export function givenValues(args: readonly string[], env: NodeJS.ProcessEnv): Map<string, string> {
  const ofEnvironment = Object.entries(env).flatMap(([name, value = ""]): [string, string][] =>
    name.startsWith("TF_VAR_") ? [[name.slice("TF_VAR_".length), value]] : [],
  );
  const ofArguments = args.flatMap((arg, index): [string, string][] => {
    const [, option, given = args[index + 1] ?? ""] = /^--?(var|var-file)(?:=(.*))?$/s.exec(arg) ?? [];
    if (option === "var-file") return assignmentsIn(given);
    const [, name, value = ""] = /^([\w-]+)=(.*)/s.exec(given) ?? [];
    return option === "var" && name !== undefined ? [[name, value]] : [];
  });
  return new Map([...ofEnvironment, ...ofArguments]);
}

/** An assignment in a file of variables, in HCL or in JSON. Its value is a quoted text, a number or a heredoc. */
const ASSIGNMENT =
  /(?:^|[{,])\s*"?(?<name>[\w-]+)"?\s*[=:]\s*(?:"(?<quoted>(?:[^"\\\n]|\\.)*)"|(?<number>\d+)|<<(?<indent>-?)(?<end>[\w-]+)\r?\n(?<lines>[^]*?)^[ \t]*\k<end>\r?$)/gm;

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", f: "\f" };

function assignmentsIn(file: string): [string, string][] {
  // Terraform reports a missing file, and must be the first to read a pipe.
  if (!fs.statSync(file, { throwIfNoEntry: false })?.isFile()) return [];
  return [...decodeText(fs.readFileSync(file)).matchAll(ASSIGNMENT)].map(({ groups = {} }) => {
    const { name = "", number, quoted = number, indent, lines = "" } = groups;
    const text = quoted === undefined ? (indent ? unindented(lines) : lines) : unescaped(quoted);
    return [name, file.endsWith(".json") ? text : text.replace(/([$%])\1\{/g, "$1{")];
  });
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

/** Replaces the variables in a text by their values, as far as those are known. */
export function withVariables(text: string, template: Template, args: readonly string[]): string {
  return text.replace(
    /\$\{var\.([\w-]+)\}/g,
    (whole, name: string) => variableValue(name, template, args) ?? whole,
  );
}
