/**
 * Decides where a synth writes our files. `Testing.synth` runs aspects too, and with `new App()` they must not replace the files that
 * the last real synth has left in `cdktf.out`.
 */
import { isAbsolute, join } from "node:path";
import { Annotations, App, Aspects, TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import { isUnitTest } from "./unit-test";

/** The output folder of each app for which cdktf is writing a stack right now. `Testing.fullSynth` has one of its own. */
const running = new WeakMap<IConstruct, string>();
const watched = new WeakSet<TerraformStack>();

/** The output folder, unless it is in the project and a test only inspects its stacks. */
export function writableOutdir(scope: IConstruct): string | undefined {
  const { outdir } = App.of(scope);
  // eslint-disable-next-line no-restricted-properties -- nothing else shows that a test has called `new App()`
  const isProtected = !isAbsolute(outdir) && isUnitTest(scope, process.env);
  return running.get(scope.node.root) ?? (isProtected ? undefined : outdir);
}

/** The folder of a construct's stack in `writableOutdir`. */
export function writableStackFolder(scope: IConstruct): string | undefined {
  const outdir = writableOutdir(scope);
  return outdir && join(outdir, "stacks", TerraformStack.of(scope).node.id);
}

/** Makes each synth call a function once the program is complete. */
export function atSynth(scope: IConstruct, visit: () => unknown): void {
  Aspects.of(scope).add({ visit: (node) => node === scope && visit() });
}

/** Makes each synth add warnings to a construct, once the program is complete. */
export function warnAtSynth(scope: IConstruct, warnings: () => readonly (string | undefined)[]): void {
  atSynth(scope, () => {
    for (const text of new Set(warnings())) if (text !== undefined) Annotations.of(scope).addWarning(text);
  });
}

/** Makes each synth call a function that writes files into the stack's folder. */
export function writeAtSynth(scope: IConstruct, write: (stackFolder: string) => void): void {
  watchSynth(scope);
  atSynth(scope, () => {
    const folder = writableStackFolder(scope);
    if (folder) write(folder);
  });
}

/** Lets `writableOutdir` notice when cdktf writes this construct's stack. Call it before the synth. */
export function watchSynth(scope: IConstruct): void {
  const stack = TerraformStack.of(scope);
  if (watched.has(stack)) return;
  watched.add(stack);
  const { synthesizer } = stack;
  const synthesize = synthesizer.synthesize.bind(synthesizer);
  synthesizer.synthesize = (session) => {
    running.set(stack.node.root, session.outdir);
    try {
      synthesize(session);
    } finally {
      running.delete(stack.node.root);
    }
  };
}
