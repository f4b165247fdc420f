import { existsSync } from "node:fs";
import { join } from "node:path";
import { readSynthesized } from "../../stacks/stack-files";
import type { Template } from "../../stacks/template";
import type { Stack } from "./join-stacks";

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
  if (!existsSync(file))
    throw new Error(`there are no synthesized stacks in ${folder}; run npx cdktf-mesos synth first`);
  const { stacks } = readSynthesized<Manifest>(file);
  const unknown = names.find((name) => !Object.hasOwn(stacks, name));
  if (unknown !== undefined) {
    const known = Object.keys(stacks).join(", ");
    throw new Error(
      `there is no stack ${JSON.stringify(unknown)} in ${folder}, only ${known}; if it is new, run npx cdktf-mesos synth`,
    );
  }
  return Object.entries(stacks)
    .filter(([name]) => names.length === 0 || names.includes(name))
    .map(([name, { synthesizedStackPath, dependencies = [] }]) => ({
      name,
      dependencies,
      template: readSynthesized<Template>(join(folder, synthesizedStackPath)),
    }));
}
