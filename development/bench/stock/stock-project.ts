import { copyFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { readSynthesized } from "../../../client/stacks/stack-files";
import { stockApp, type SynthesizedStack } from "./stock-app";

/**
 * Writes a project like cdktf's own template, which declares the same stacks as ours.
 *
 * It must be inside the repository, so that it finds the same packages.
 *
 * @param directory folder of the project; it is deleted first
 * @param output the `cdktf.out` that the project must reproduce
 */
export function writeStockProject(directory: string, output: string): void {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const template = join(dirname(require.resolve("@cdktf/cli-core/package.json")), "templates/typescript");
  copyFileSync(join(template, "tsconfig.json"), join(directory, "tsconfig.json"));
  writeFileSync(join(directory, "main.ts"), stockApp(synthesizedStacks(output)));
}

/**
 * Makes sure that two apps declared the same stacks.
 *
 * @throws Error naming the stack and the part that differ
 */
export function checkSameStacks(ours: string, stock: string): void {
  const [a, b] = [synthesizedStacks(ours), synthesizedStacks(stock)];
  for (const [name, stack] of Object.entries(a)) {
    for (const part of ["provider", "variable", "locals", "data", "resource", "output"] as const) {
      if (!isDeepStrictEqual(withoutMetadata(stack[part]), withoutMetadata(b[name]?.[part]))) {
        throw new Error(
          `the stock app's stack ${JSON.stringify(name)} differs in ${JSON.stringify(part)}; update development/bench/stock`,
        );
      }
    }
  }
}

function synthesizedStacks(output: string): Record<string, SynthesizedStack> {
  const stacks = join(output, "stacks");
  return Object.fromEntries(
    readdirSync(stacks).map((name) => [
      name,
      readSynthesized<SynthesizedStack>(join(stacks, name, "cdk.tf.json")),
    ]),
  );
}

/** Removes cdktf's comments: they contain construct paths, which differ between the two apps. */
function withoutMetadata(value: unknown): unknown {
  return JSON.parse(
    JSON.stringify(value ?? {}, (key, member: unknown) => (key === "//" ? undefined : member)),
  );
}
