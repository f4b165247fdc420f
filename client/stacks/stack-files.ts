import * as fs from "node:fs";
import * as path from "node:path";
import { exists, namesIn } from "../../lib/contracts/existence";
import { attempt } from "../../lib/contracts/attempt";
import {
  ENVIRONMENT_VARIABLE,
  type EnvironmentsRecord,
  namedEnvironment,
  namedStacks,
  PRODUCTION,
} from "../../lib/contracts/environment-format";
import { writeWhole } from "../system/write-whole";
import { readCdktfJson } from "./cdktf-json";
import { environmentsIn, ofChosenEnvironment } from "./environments";
import type { Template } from "./template";

/** The file with a synthesized stack, in the stack's folder. */
export const STACK_FILE = "cdk.tf.json";

/**
 * Folder into which cdktf writes the stacks of a project: `output` in its `cdktf.json`, or `cdktf.out`.
 *
 * @throws Error if the `cdktf.json` cannot be read
 */
export function outputFolder(project: string): string {
  const { output = "cdktf.out" } = exists(path.join(project, "cdktf.json")) ? readCdktfJson(project) : {};
  return path.isAbsolute(output) ? output : path.join(project, output);
}

/** Folder of a synthesized stack, in which Terraform runs. */
export function stackFolder(project: string, stack: string): string {
  return path.join(outputFolder(project), "stacks", stack);
}

/** Names of the stacks that were synthesized last for this command's environment, in alphabetical order. */
export function stackNames(project: string): string[] {
  const folder = path.join(outputFolder(project), "stacks");
  return ofChosenEnvironment(folder, stacksIn(folder));
}

/** The environments that the synth of those stacks has recorded; undefined if the program has none. */
export function projectEnvironments(project: string): EnvironmentsRecord | undefined {
  return stackNames(project)
    .map((name) => environmentsIn(stackFolder(project, name)))
    .find((record) => record !== undefined);
}

/** @throws Error if the shell chooses one environment, and the command line another. Most commands run no synth, which would refuse that. */
export function requireOneEnvironment(project: string): void {
  if (!process.env[ENVIRONMENT_VARIABLE] || namedStacks(process.env).length === 0) return;
  const { names = [] } = projectEnvironments(project) ?? {};
  const isOfProduction = (stack: string) =>
    environmentsIn(stackFolder(project, stack))?.chosen === PRODUCTION;
  const { refusal } = namedEnvironment(process.env, names, isOfProduction);
  if (refusal !== undefined) throw new Error(refusal);
}

/** The stack that a name means. In a program with environments, `production` is another name for its main stack. */
export function stackNamed(project: string, name: string): string {
  if (name !== PRODUCTION || hasStack(stackFolder(project, name))) return name;
  return projectEnvironments(project)?.production ?? name;
}

function stacksIn(folder: string): string[] {
  return namesIn(folder).filter((name) => hasStack(path.join(folder, name)));
}

/** Whether a folder contains a synthesized stack. */
export function hasStack(folder: string): boolean {
  return exists(path.join(folder, STACK_FILE));
}

/**
 * Reads the synthesized stack in a folder.
 *
 * @throws Error with the fix, if there is none or it is incomplete
 */
export function readStack(folder: string): Template {
  return readSynthesized<Template>(path.join(folder, STACK_FILE));
}

/** Reads all stacks that were synthesized last, by their names. */
export function readProject(project: string): Map<string, Template> {
  return new Map(stackNames(project).map((name) => [name, readStack(stackFolder(project, name))]));
}

/**
 * Reads a JSON file that cdktf has written.
 *
 * @throws Error with the fix, if it is missing or incomplete
 */
export function readSynthesized<T>(file: string): T {
  try {
    return JSON.parse(fs.readFileSync(file, "utf8")) as T;
  } catch (error) {
    const { message } = error as Error;
    throw new Error(
      `${file} must be a file from a synth (${message}); run this command in your project's folder, without --skip-synth`,
      { cause: error },
    );
  }
}

/** Reads the stack in a folder and all stacks next to it, by their names; none if the folder contains no stack. */
export function readStacksAround(folder: string): Map<string, Template> {
  if (!hasStack(folder)) return new Map();
  const all = path.dirname(folder);
  return new Map(stacksIn(all).map((name) => [name, readStack(path.join(all, name))]));
}

/** Writes changed stacks back. Each file is replaced atomically, because another Terraform may be reading it. */
export function writeStacksAround(folder: string, stacks: ReadonlyMap<string, Template>): void {
  for (const [name, template] of stacks) {
    const file = path.join(path.dirname(folder), name, STACK_FILE);
    const text = JSON.stringify(template, undefined, 2);
    if (text !== fs.readFileSync(file, "utf8")) writeWhole(file, text);
  }
}

/** Reads a stack for a command that can do without it; empty if it is missing or damaged. */
export function readStackOrNothing(folder: string): Template {
  return attempt(() => readStack(folder)) ?? {};
}
