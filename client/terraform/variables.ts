import * as fs from "node:fs";
import * as path from "node:path";
import { isStray } from "../../lib/contracts/stray-files";
import { textOf } from "../ssh-keys/read-key";
import { type Template } from "../stacks/template";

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
    if (!fs.existsSync(file))
      throw new Error(`--var-file must be a file, got ${JSON.stringify(file)}, which does not exist`);
  }
  const known = [...new Set(templates.flatMap(({ variable = {} }) => Object.keys(variable)))].sort();
  for (const text of options.var ?? []) {
    if (!text.includes("=")) throw new Error("--var must be NAME=VALUE, got a text without =");
    if (known.includes(nameOf(text))) continue;
    throw new Error(
      `--var must name a variable, got ${JSON.stringify(nameOf(text))}; the stacks have ${known.join(", ") || "none"}`,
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
    ...(options.var ?? []).filter((text) => nameOf(text) in variable).map((text) => `-var=${text}`),
  ];
}

function nameOf(text: string): string {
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
  const assignment = new RegExp(`(?:^|[{,])\\s*"?${name}"?\\s*[=:]\\s*(?:"([^"]*)"|(\\d+))`, "m");
  const given = args.flatMap((arg, index) => {
    const [, option, value = args[index + 1] ?? ""] = /^-(var|var-file)(?:=(.*))?$/s.exec(arg) ?? [];
    if (option === "var-file") return assignment.exec(textOf(value))?.slice(1).join("") ?? [];
    return option === "var" && value.startsWith(`${name}=`) ? value.slice(name.length + 1) : [];
  });
  const value = given.at(-1) ?? process.env[`TF_VAR_${name}`] ?? variable?.[name]?.default;
  return typeof value === "string" || typeof value === "number" ? String(value) : undefined;
}
