/**
 * A stack may leave the program, so we store a record of each, which also outlives a `cdktf synth`, and the folder of one
 * that has left, so that it can still be destroyed.
 */
import * as fs from "node:fs";
import * as path from "node:path";
import { exists, namesIn } from "../../lib/contracts/existence";
import { isStray } from "../../lib/contracts/stray-files";
import { writeWhole } from "../system/write-whole";
import { type Backend, backendOf, localStateFiles, movedState } from "./backend";
import { BACKEND_RECORD, dataFolder } from "./data-folder";
import { manifestFile, readManifest } from "./manifest";
import { outputFolder, readStack, readSynthesized, STACK_FILE, stackFolder, stackNames } from "./stack-files";
import type { Block } from "./template";

/** The record of a stack. */
export interface KnownStack {
  readonly name: string;
  readonly dependencies: readonly string[];
  readonly backend: Backend;
  /** OpenTofu's settings that encrypt its states. */
  readonly encryption?: Block;
}

/** Name of the template of a stack that has left the program. Terraform and our other commands do not see it. */
const SET_ASIDE = `${STACK_FILE}.removed`;

/** The file with the record of a stack. */
export function recordFile(project: string, name: string): string {
  return path.join(recordsFolder(project), `${name}.json`);
}

/** Records the stacks of the last synth. */
export function recordStacks(project: string): void {
  if (!exists(manifestFile(project))) return;
  try {
    for (const { name, dependencies } of readManifest(project)) record(project, name, dependencies);
  } catch {
    // the last synth was interrupted, and the next one must be able to repair that
  }
}

/** All recorded stacks. */
export function knownStacks(project: string): KnownStack[] {
  const folder = recordsFolder(project);
  const files = namesIn(folder);
  return files
    .filter((file) => file.endsWith(".json") && !isStray(file))
    .map((file) => readSynthesized<KnownStack>(path.join(folder, file)));
}

/**
 * After the first synth in a renamed project, corrects the paths of the states in Terraform's records, and in the stacks that have left
 * the program.
 */
export function followMovedStates(project: string, current: readonly string[]): void {
  const stacks = knownStacks(project);
  const filesOf = ({ name }: KnownStack): string[] => {
    const folder = stackFolder(project, name);
    return [
      path.join(folder, SET_ASIDE),
      path.join(folder, STACK_FILE),
      path.join(dataFolder(folder), BACKEND_RECORD),
      recordFile(project, name),
    ];
  };
  for (const { name, backend } of stacks) {
    const moved = movedState(project, backend);
    if (moved === undefined) continue;
    // the program may name another place, to which the state has yet to move
    if (current.includes(name) && backendOf(readStack(stackFolder(project, name))).config.path !== moved)
      continue;
    // other stacks may read this state
    for (const file of stacks.flatMap(filesOf)) replaceValue(file, backend.config.path, moved);
  }
}

/** Changes a file of JSON, if it exists and has this value. */
function replaceValue(file: string, old: unknown, now: string): void {
  if (!exists(file)) return;
  const content: unknown = JSON.parse(fs.readFileSync(file, "utf8") || "{}");
  const text = JSON.stringify(content, (_, value: unknown) => (value === old ? now : value));
  if (text !== JSON.stringify(content)) fs.writeFileSync(file, text);
}

/** Sets aside the stacks that the program no longer has, or removes those that surely have no state. */
export function setOtherStacksAside(project: string, current: readonly string[]): void {
  for (const name of stackNames(project)) {
    const folder = stackFolder(project, name);
    fs.rmSync(path.join(folder, SET_ASIDE), { force: true });
    if (current.includes(name)) continue;
    if (!exists(recordFile(project, name))) record(project, name, []);
    const { backend } = readSynthesized<KnownStack>(recordFile(project, name));
    setAside(folder);
    if (backend.type === "local" && localStateFiles(folder, backend).size === 0) forgetStack(project, name);
  }
}

/** Whether the folder of a stack that has left the program still has its files. */
export function hasFiles(folder: string): boolean {
  return [STACK_FILE, SET_ASIDE].some((file) => exists(path.join(folder, file)));
}

/** Makes such a stack visible to Terraform again. */
export function bringBack(folder: string): void {
  renameIn(folder, SET_ASIDE, STACK_FILE);
}

/** Undoes that. */
export function setAside(folder: string): void {
  renameIn(folder, STACK_FILE, SET_ASIDE);
}

/** Removes the record and the folder of a stack. A folder with the states of workspaces, or with an unsaved one, keeps these. */
export function forgetStack(project: string, name: string): void {
  const folder = stackFolder(project, name);
  const hasState = namesIn(folder).some((entry) => entry.includes(".tfstate"));
  const removed = hasState ? [STACK_FILE, SET_ASIDE].map((file) => path.join(folder, file)) : [folder];
  for (const one of [...removed, recordFile(project, name)]) fs.rmSync(one, { recursive: true, force: true });
}

function record(project: string, name: string, dependencies: readonly string[]): void {
  const template = readStack(stackFolder(project, name));
  const { encryption } = template.terraform ?? {};
  const known: KnownStack = { name, dependencies, backend: backendOf(template), encryption };
  writeWhole(recordFile(project, name), JSON.stringify(known));
}

function recordsFolder(project: string): string {
  return path.join(outputFolder(project), "known-stacks");
}

function renameIn(folder: string, from: string, to: string): void {
  if (exists(path.join(folder, from))) fs.renameSync(path.join(folder, from), path.join(folder, to));
}
