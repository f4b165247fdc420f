import { execFile } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";
import type { Template } from "../../client/stacks/template";

/** Evaluates texts of a stack; undefined for a value that is known only after a deployment. */
export type Evaluate = (texts: readonly unknown[]) => Promise<readonly (string | undefined)[]>;

/** Options for evaluating expressions. */
export interface ExpressionOptions {
  readonly stack: Pick<Template, "variable" | "locals">;
  /** Environment of Terraform, with the variables' values as `TF_VAR_…`. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Path of Terraform. */
  readonly terraform: string;
  /** Folder in which a temporary folder may be created. */
  readonly directory: string;
}

/** Terraform's text for a value that is known only after a deployment. */
const UNKNOWN = "(known after apply)";

const VARIABLE = /^\$\{var\.([\w-]+)\}$/;

/** Names that can be evaluated before a deployment; any other `name.` refers to a resource or something like one. */
const EVALUABLE = ["var", "local", "path", "terraform"];

/** Calls of functions that may give another result the next time. */
const CHANGEABLE = /(?:file|timestamp|uuid|bcrypt)\w*\s*\(/;

/** Terraform's answers, by all that they depend on. Each synth brings the same questions, and each start of Terraform takes 0.1 s. */
const remembered = new Map<string, readonly (string | undefined)[]>();

/**
 * Evaluates texts of a synthesized stack with Terraform itself. Returns their values in the same order.
 *
 * @returns undefined for a value that is known only after a deployment
 */
export async function evaluate(
  texts: readonly unknown[],
  options: ExpressionOptions,
): Promise<(string | undefined)[]> {
  const known = texts.map((text) => simpleValue(text, options));
  const open = texts.flatMap((text, index) =>
    known[index] === undefined && dependsOnValuesOnly(String(text)) ? [index] : [],
  );
  if (open.length === 0) return known;
  const values = await evaluateInTerraform(
    open.map((index) => String(texts[index])),
    options,
  );
  open.forEach((index, position) => (known[index] = values[position]));
  return known;
}

/** Value of a literal or of a single variable. Most texts are one of these and need no Terraform. */
function simpleValue(text: unknown, { stack, env }: ExpressionOptions): string | undefined {
  const written = String(text);
  if (!/[$%]\{/.test(written)) return written;
  const name = VARIABLE.exec(written)?.[1];
  if (name === undefined) return undefined;
  const value = env[`TF_VAR_${name}`] ?? stack.variable?.[name]?.default;
  return ["string", "number"].includes(typeof value) && !/[$%]\{/.test(String(value))
    ? String(value)
    : undefined;
}

function dependsOnValuesOnly(text: string): boolean {
  // text outside of all expressions may look like a reference, as `weave.local` does
  const expressions = text.replace(/(?<=^|\})(?:[^$%{}]|[$%](?!\{))*(?=[$%]\{|$)/g, (literal, at: number) =>
    isOutside(text.slice(0, at)) ? " " : literal,
  );
  const withoutStrings = expressions.replace(/"(?:[^"\\$]|\\.|\$(?!\{))*"/g, '""');
  const roots = [...withoutStrings.matchAll(/(?<![\w.\])-])([A-Za-z_][\w-]*)\.[A-Za-z_]/g)];
  return roots.every(([, root = ""]) => EVALUABLE.includes(root));
}

/** Whether all braces in the beginning of a text are closed. */
function isOutside(beginning: string): boolean {
  return beginning.split("{").length === beginning.split("}").length;
}

async function evaluateInTerraform(
  texts: readonly string[],
  { stack, env, terraform, directory }: ExpressionOptions,
): Promise<readonly (string | undefined)[]> {
  const expressions = Object.fromEntries(texts.map((text, index) => [`rehearsal_${index}`, text]));
  // Terraform refuses an empty block of variables
  const { variable, locals = {} } = stack;
  const values = { variable, locals: { ...neededLocals([variable, expressions], locals), ...expressions } };
  const cacheKey = JSON.stringify([values, env, terraform]);
  const earlier = remembered.get(cacheKey);
  if (earlier !== undefined) return earlier;
  using folder = fs.mkdtempDisposableSync(path.join(directory, "values-"));
  fs.writeFileSync(path.join(folder.path, "main.tf.json"), JSON.stringify(values));
  const results = await Promise.all(
    Object.keys(expressions).map((name) => evaluateLocal(terraform, folder.path, env, `local.${name}`)),
  );
  if (!results.includes(undefined) && !CHANGEABLE.test(JSON.stringify(values.locals)))
    remembered.set(cacheKey, results);
  return results;
}

/** The locals to which values refer, directly or by other locals. Terraform takes long for all of them: some hold whole files. */
export function neededLocals(
  values: unknown,
  all: Readonly<Record<string, unknown>>,
): Record<string, unknown> {
  const needed: Record<string, unknown> = {};
  const left = [values];
  while (left.length > 0) {
    const names = [...JSON.stringify(left.pop()).matchAll(/\blocal\.([\w-]+)/g)].map(([, name = ""]) => name);
    for (const name of names.filter((one) => Object.hasOwn(all, one) && !Object.hasOwn(needed, one))) {
      needed[name] = all[name];
      left.push(all[name]);
    }
  }
  return needed;
}

async function evaluateLocal(
  terraform: string,
  cwd: string,
  env: ExpressionOptions["env"],
  name: string,
): Promise<string | undefined> {
  // a state for each, because Terraform locks it, and several ask at once
  const args = ["console", `-state=${name}.tfstate`];
  const running = promisify(execFile)(terraform, args, { cwd, env: { ...env, TF_CLI_ARGS: "" } });
  running.child.stdin?.end(`jsonencode(tostring(${name}))\n`);
  const { stdout } = await running.catch(() => ({ stdout: UNKNOWN }));
  // problems with other values are printed before the answer
  const result = stdout.trimEnd().split("\n").at(-1) ?? "";
  return result.startsWith('"') ? (JSON.parse(JSON.parse(result) as string) as string) : undefined;
}
