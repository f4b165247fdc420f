/** Reads git for the synth, the commands and the provisioners. A failure is an error: it never means that a folder is not in git. */
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { dirname, join, resolve } from "node:path";
import { succeeds } from "./attempt";

const TIMEOUT_SEC = 120;

/** A hook gets these, and they would lead git to the hook's repository from any folder. The last ones change the meaning of paths. */
const MISLEADING =
  /^GIT_(?:(?:COMMON_)?DIR|(?:IMPLICIT_)?WORK_TREE|(?:INDEX|GRAFT|SHALLOW)_FILE|PREFIX|OBJECT_DIRECTORY|ALTERNATE_OBJECT_DIRECTORIES|QUARANTINE_PATH|\w+_PATHSPECS)$/;

/** The variables with which git works on the repository of its folder, and answers in English. */
export function gitEnvironment(): NodeJS.ProcessEnv {
  // eslint-disable-next-line no-restricted-properties -- git needs the user's PATH and configuration
  const own = Object.entries(process.env).filter(([name]) => !MISLEADING.test(name));
  return { ...Object.fromEntries(own), LC_ALL: "C", GIT_DISCOVERY_ACROSS_FILESYSTEM: "1" };
}

/**
 * The output of a git command, without its last line break. It changes nothing, and uses no network.
 *
 * @throws Error with git's reason, if it fails
 */
export function git(folder: string, args: readonly string[], input?: string): string {
  return run(folder, args, [0], input) as string;
}

/** The same for a command that exits with 1 to say no, as `check-ignore` does. The result is undefined then. */
export function askGit(folder: string, args: readonly string[], input?: string): string | undefined {
  return run(folder, args, [0, 1], input);
}

function run(folder: string, args: readonly string[], codes: number[], input = ""): string | undefined {
  const { status, signal, error, stdout, stderr } = spawnSync("git", args, {
    cwd: folder,
    env: { ...gitEnvironment(), GIT_OPTIONAL_LOCKS: "0", GIT_NO_LAZY_FETCH: "1" },
    encoding: "utf8",
    input,
    maxBuffer: Infinity,
    timeout: TIMEOUT_SEC * 1000,
  });
  if (status !== null && codes.includes(status)) return status === 0 ? stdout.replace(/\n$/, "") : undefined;
  const { code } = (error ?? {}) as NodeJS.ErrnoException;
  if (code === "ENOENT") throw unreadable(folder, "git is not installed; install it");
  if (code === "ETIMEDOUT") throw unreadable(folder, `git ${args[0]} took more than ${TIMEOUT_SEC} s`);
  const reason = stderr?.trim() || error?.message || `it ended with ${signal ?? `the exit code ${status}`}`;
  throw unreadable(folder, `git ${args[0]} failed:\n${reason.replace(/\n\s*/g, "\n").replace(/^/gm, "  ")}`);
}

function unreadable(folder: string, reason: string): Error {
  return new Error(`the git repository at ${folder} cannot be read, because ${reason}`);
}

/**
 * The real path of the work tree around a path, which need not exist. The nearest `.git` decides, so a project without one needs no git.
 *
 * @throws Error if git cannot read that repository
 */
export function workTreeAround(path: string): string | undefined {
  const top = folderWithGit(resolve(path));
  if (top === undefined) return undefined;
  const args = ["rev-parse", "--is-inside-work-tree", "--show-prefix"];
  const [isInside, prefix] = git(top, args).split("\n");
  // Git passes over a damaged repository if there is another one around it.
  if (prefix) throw unreadable(top, "its .git is damaged; clone it again");
  return isInside === "true" ? top : undefined;
}

/** The nearest folder with a `.git`, without asking git. An empty one is only a mount point or a leftover. */
export function folderWithGit(path: string): string | undefined {
  // A folder that you may not enter, such as the data of a container, belongs to the repository around it.
  if (!succeeds(() => fs.statSync(`${path}/.`))) return folderWithGit(dirname(path));
  const ceilings = gitEnvironment().GIT_CEILING_DIRECTORIES?.split(":") ?? [];
  for (let folder = fs.realpathSync(path); ; folder = dirname(folder)) {
    const stats = fs.lstatSync(join(folder, ".git"), { throwIfNoEntry: false });
    if (stats?.isDirectory() ? fs.readdirSync(join(folder, ".git")).length > 0 : stats) return folder;
    if (folder === dirname(folder) || ceilings.includes(dirname(folder))) return undefined;
  }
}

/** Those of some paths in a folder that match a rule for ignoring, even if git tracks them. */
export function ignoredAmong(folder: string, paths: readonly string[]): string[] {
  if (paths.length === 0) return [];
  // Without "./", a colon would begin a pattern.
  const input = paths.map((path) => `./${path}\0`).join("");
  const output = askGit(folder, ["check-ignore", "--no-index", "--stdin", "-z"], input) ?? "";
  return output.split("\0").flatMap((path) => path.slice(2) || []);
}

/** The files that git tracks at a path in a work tree, relative to the folder. Those of submodules count too. */
export function trackedAt(folder: string, path: string): string[] {
  const output = git(folder, ["ls-files", "-z", "--recurse-submodules", "--", `:(literal)${path}`]);
  return output.split("\0").filter(Boolean);
}

/** A partial clone fails at `cat-file -e`, because it may not fetch the commit. With `--missing`, git does not try. */
export function hasCommit(folder: string, id: string): boolean {
  return git(folder, ["rev-list", "--missing=allow-any", "--ignore-missing", "--no-walk", id, "--"]) !== "";
}
