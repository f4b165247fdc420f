import * as path from "node:path";
import { outputFolder, readSynthesized } from "./stack-files";

/** A stack in the list that a synth writes. */
export interface ListedStack {
  readonly name: string;
  /** Names of the stacks that must be deployed before it. */
  readonly dependencies: readonly string[];
  /** Notes, warnings and errors of its constructs. `level` is like `@cdktf/warn`. */
  readonly annotations: readonly Readonly<Record<"level" | "constructPath" | "message", string>>[];
}

type Manifest = { stacks: Record<string, ListedStack & { constructPath: string }> };

/** The file with that list. */
export function manifestFile(project: string): string {
  return path.join(outputFolder(project), "manifest.json");
}

/**
 * Reads the stacks of the last synth, each after those that it depends on.
 *
 * @throws Error with the fix, if there was no synth
 */
export function readManifest(project: string): ListedStack[] {
  const listed = Object.values(readSynthesized<Manifest>(manifestFile(project)).stacks);
  const byPath = new Map(listed.map((stack) => [stack.constructPath, stack]));
  const ordered = new Map<string, ListedStack>();
  // cdktf refuses circles when a dependency is added
  const add = ({ name, dependencies, annotations }: ListedStack): void => {
    if (ordered.has(name)) return;
    const needed = dependencies.flatMap((one) => byPath.get(one) ?? []);
    needed.forEach(add);
    ordered.set(name, { name, annotations, dependencies: needed.map((one) => one.name) });
  };
  listed.forEach(add);
  return [...ordered.values()];
}
