import { basename, join, resolve } from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { hasStack, readStack, readSynthesized } from "../../../client/stacks/stack-files";
import type { Template } from "../../../client/stacks/template";

/** A synthesized stack. */
export interface Stack {
  readonly name: string;
  /** Names of the stacks whose outputs it uses. */
  readonly dependencies: readonly string[];
  readonly template: Template;
}

/** The parts of cdktf's `manifest.json` that are read here. */
interface Manifest {
  readonly stacks: Readonly<
    Record<string, { readonly synthesizedStackPath: string; readonly dependencies?: readonly string[] }>
  >;
}

/**
 * Reads synthesized stacks.
 *
 * @param folder into which cdktf has written them, such as `cdktf.out`
 * @param names of the stacks; all if there are none
 * @throws Error if the folder lacks one
 */
export function readStacks(folder: string, names: readonly string[]): Stack[] {
  const file = join(folder, "manifest.json");
  if (!exists(file))
    throw new Error(
      `there are no synthesized stacks in ${folder}; run this command in your project's folder, without --skip-synth`,
    );
  const { stacks } = readSynthesized<Manifest>(file);
  const unknown = names.find((name) => !Object.hasOwn(stacks, name));
  if (unknown !== undefined) {
    const known = Object.keys(stacks).join(", ");
    throw new Error(`there is no stack ${JSON.stringify(unknown)} in ${folder}, only ${known}`);
  }
  return Object.entries(stacks)
    .filter(([name]) => names.length === 0 || names.includes(name))
    .map(([name, { synthesizedStackPath, dependencies = [] }]) => ({
      name,
      dependencies,
      template: readSynthesized<Template>(join(folder, synthesizedStackPath)),
    }));
}

/**
 * Reads the stack in a folder, and the others of the same synth if the folder is still in its place.
 *
 * @throws Error if one cannot be read
 */
export function stacksBeside(folder: string): { readonly own: string; readonly all: Stack[] } {
  const [own, output] = [basename(resolve(folder)), resolve(folder, "../..")];
  const file = join(output, "manifest.json");
  const { stacks = {} } = exists(file) ? readSynthesized<Partial<Manifest>>(file) : {};
  const folderOf = (name: string) => resolve(output, stacks[name]?.synthesizedStackPath ?? "", "..");
  const present = Object.keys(stacks).filter((name) => hasStack(folderOf(name)));
  if (present.includes(own) && folderOf(own) === resolve(folder))
    return { own, all: readStacks(output, present) };
  return { own, all: [{ name: own, dependencies: [], template: readStack(folder) }] };
}
