import * as fs from "node:fs";
import * as path from "node:path";
import { exists } from "../../lib/contracts/existence";
import { hasStack, readStack } from "./stack-files";

/**
 * Remembers the files of a synthesized stack, to notice a synth that ignores our lock, such as that of `cdktf`.
 *
 * @returns a function that throws if a synth has changed the stack since
 */
export function watchStack(folder: string): () => void {
  const lastSynth = () =>
    fs.statSync(path.join(folder, "../../manifest.json"), { throwIfNoEntry: false })?.mtimeMs;
  const readTemplate = () => (hasStack(folder) ? JSON.stringify(readStack(folder)) : undefined);
  // The path of an asset contains the hash of its content.
  const [synthTime, template, assets] = [lastSynth(), readTemplate(), filesIn(path.join(folder, "assets"))];
  return () => {
    // a rehearsal changes the template too, but without a synth
    const isSame = lastSynth() === synthTime || readTemplate() === template;
    if (isSame && assets.every((file) => fs.lstatSync(file, { throwIfNoEntry: false }))) return;
    throw new Error(
      `another synth has changed the files of the stack ${path.basename(folder)} meanwhile, so its plan was not used; run this command again`,
    );
  };
}

function filesIn(folder: string): string[] {
  if (!exists(folder)) return [];
  return fs.readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(folder, entry.name);
    return entry.isDirectory() ? filesIn(file) : file;
  });
}
