import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { gitEnvironment } from "../../../lib/contracts/git";
import { runProgram } from "../../new-project/run-program";
import { forGit, type Source } from "./source";
import { npmInstall, type Work } from "./installation";

/**
 * Merges a newer version into a clone, and installs its packages. Each git command here refuses to overwrite uncommitted edits.
 *
 * @throws Error with git's reason, if the user's edits are in the way
 */
export async function mergeClone(work: Work, { kind, place }: Source): Promise<void> {
  const { home, undo, announce, signal } = work;
  // these are quick, and must also run after an interrupt
  const git = async (...args: string[]) =>
    (await runProgram(home, ["git", ...args], new AbortController().signal, gitEnvironment())).trim();
  if (!exists(path.join(home, ".git")))
    throw new Error(`${home} is a copy of the repository without .git, so nothing can be merged into it`);
  if (kind === "tarball" || (kind === "folder" && !exists(path.join(place, ".git"))))
    throw new Error(
      `the source for a clone must be a git URL or another clone, got ${JSON.stringify(place)}`,
    );
  const mergeHead = path.resolve(home, await git("rev-parse", "--git-path", "MERGE_HEAD"));
  if (exists(mergeHead))
    throw new Error("the clone has an unfinished merge; commit it, or run git merge --abort");

  const remote = { upstream: [], folder: [place, "HEAD"], git: forGit(place) }[kind];
  await runProgram(home, ["git", "fetch", "--quiet", "--", ...remote], signal, gitEnvironment());
  const newer = await git("rev-parse", kind === "upstream" ? "@{upstream}" : "FETCH_HEAD").catch(
    (cause: unknown) => {
      throw new Error("the clone follows no upstream branch; name a git URL or another clone", { cause });
    },
  );
  const before = await git("rev-parse", "HEAD");
  undo.add(async () => {
    if (exists(mergeHead)) await git("merge", "--abort");
    else if ((await git("rev-parse", "HEAD")) !== before) await git("reset", "--keep", before);
  });
  await git("merge", "--ff", "--no-edit", "--no-autostash", "--no-overwrite-ignore", newer).catch(
    (cause: Error) => {
      const fix = `commit your edits, and upgrade again. If they conflict, run git merge ${newer.slice(0, 12)}, resolve that, and run npm ci`;
      throw new Error(`${cause.message}\n${fix}`, { cause });
    },
  );
  announce("installing packages with npm");
  undo.backUpPackages(home);
  // npm ci would also delete the packages that are kept
  await npmInstall(work, "--no-save", "--ignore-scripts");
}
