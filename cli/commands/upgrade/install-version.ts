import * as fs from "node:fs";
import { exists } from "../../../lib/contracts/existence";
import { withProgress, runProgram } from "../../new-project/run-program";
import { lockFolder } from "../../../client/stacks/folder-lock";
import { outputFolder, stackNames } from "../../../client/stacks/stack-files";
import { synthesize } from "../../../client/stacks/synthesize";
import { progress } from "../../../client/terminal/print";
import { succeeds } from "../../../lib/contracts/attempt";
import { isOlder } from "./changelog";
import { type Installation, manifestIn, PACKAGE, packageFolder, programOf, type Work } from "./installation";
import { mergeClone } from "./merge-clone";
import { replacePackage } from "./replace-package";
import { type Source, withoutLogins } from "./source";
import { Undo } from "./undo";

/**
 * Installs another version, and runs the project's program with it.
 *
 * @throws Error if either fails, after the earlier version is back
 */
export async function installVersion(
  installation: Installation,
  source: Source,
  signal: AbortSignal,
): Promise<void> {
  const { project } = installation;
  const undo = new Undo();
  let hasTouchedStacks = false;
  try {
    await withProgress(progress, async (announce) => {
      await install({ ...installation, undo, announce, signal }, source);
      announce("synthesizing with the new version");
      hasTouchedStacks = true;
      await runProgram(project, [programOf(installation), "synth"], signal);
    });
  } catch (error) {
    const reason = signal.aborted ? "interrupted" : withoutLogins((error as Error).message);
    const errors = await undo.restore();
    const outcome =
      errors.length > 0
        ? ["nothing was deployed, but the earlier version could not be restored in full:", ...errors]
        : ["nothing was deployed, and the project keeps its version"];
    // This replaces what the failed synth has written. The folder may hold states, so it is not restored from a copy.
    if (hasTouchedStacks && stackNames(project).length > 0 && !succeeds(() => synthesize(project)))
      outcome.push("the synth fails with that version too; correct your program first");
    throw new Error([reason, ...outcome].join("\n"), { cause: error });
  }
  undo.discard();
}

async function install(work: Work, source: Source): Promise<void> {
  const { version: before = "0.0.0" } = manifestIn(packageFolder(work));
  fs.mkdirSync(outputFolder(work.project), { recursive: true });
  // a running deploy must not have its code replaced
  const unlock = lockFolder(outputFolder(work.project), "synth");
  work.announce(`getting ${PACKAGE} from ${withoutLogins(source.place)}`);
  await (work.isClone ? mergeClone : replacePackage)(work, source).finally(unlock);
  const { name, version = "0.0.0" } = manifestIn(packageFolder(work));
  if (name !== PACKAGE)
    throw new Error(`the source must have the package ${PACKAGE}, got ${JSON.stringify(name)}`);
  if (isOlder(version, before))
    throw new Error(
      `the source must have version ${before} or newer, got ${version}; a cluster cannot go back`,
    );
  if (!exists(programOf(work))) throw new Error("the source is older than this command; name a newer one");
}
