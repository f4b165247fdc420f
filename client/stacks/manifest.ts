import * as path from "node:path";
import { postOrder } from "../../lib/contracts/post-order";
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
  return stacksInManifest(manifestFile(project));
}

/** The same from the path of the list. */
export function stacksInManifest(file: string): ListedStack[] {
  const listed = Object.values(readSynthesized<Manifest>(file).stacks);
  const names = new Map(listed.map(({ constructPath, name }) => [constructPath, name]));
  return inOrder(
    listed.map(({ name, annotations, dependencies }) => ({
      name,
      annotations,
      dependencies: dependencies.flatMap((one) => names.get(one) ?? []),
    })),
  );
}

/** Sorts stacks, each after those that it depends on. */
export function inOrder(stacks: readonly ListedStack[]): ListedStack[] {
  const named = (name: string) => stacks.find((one) => one.name === name) ?? [];
  return postOrder(stacks, ({ dependencies }) => dependencies.flatMap(named));
}
