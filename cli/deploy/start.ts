/** The first phases of `deploy`, `diff` and `destroy`. This file imports little, so that the synth begins soon. */
import { createRequire } from "node:module";
import { useFolder } from "../../client/stacks/folder-lock";
import { outputFolder, stackFolder, stackNames } from "../../client/stacks/stack-files";
import { hasOtherManifest, refuseRenamed } from "../../client/stacks/current-stacks";
import { settledProjects, synthesizeInBackground } from "../../client/stacks/synthesize";
import { progress } from "../../client/terminal/print";
import { requireSimulatedShell } from "../../client/terraform/aws-environment";
import { awaitStopped } from "../../client/terraform/interrupted-terraform";
import type { ApplyOptions } from "./apply";
import type { SessionOptions } from "./session";

const require = createRequire(__filename);

/** @throws Error if nobody could confirm a plan */
export function requireTerminal({ autoApprove }: ApplyOptions): void {
  if (autoApprove || process.stdin.isTTY) return;
  throw new Error("there is no terminal in which to confirm the plan; add --auto-approve");
}

/**
 * Synthesizes the project in the current folder, and meanwhile logs in and loads the rest of a command.
 *
 * @returns what `load` has returned
 * @throws Error with the program's output, if the synth fails
 */
export async function afterSynth<T>(options: SessionOptions, load: () => T): Promise<T> {
  const project = process.cwd();
  requireSimulatedShell(project);
  // before the synth, which reads the states
  for (const name of stackNames(project)) await awaitStopped(stackFolder(project, name));
  if (options.skipSynth) {
    refuseRenamed(project);
    if (hasOtherManifest(project))
      throw new Error("the last synth was for another environment; run this without --skip-synth");
    settledProjects.add(project);
    useFolder(outputFolder(project));
    return load();
  }
  progress("synthesizing the stacks");
  const meanwhile = async () => {
    const { logInEarly } = require("./early-login") as typeof import("./early-login");
    return { awaitLogins: await logInEarly(project, options), loaded: load() };
  };
  const [notes, { awaitLogins, loaded }] = await Promise.all([synthesizeInBackground(project), meanwhile()]);
  notes.forEach(progress);
  await awaitLogins();
  return loaded;
}
