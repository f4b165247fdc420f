/** The commit of a work tree, and its relation to others. Each function throws if git cannot read the repository. */
import * as fs from "node:fs";
import { relative } from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { askGit, git, hasCommit, ignoredAmong, trackedAt, workTreeAround } from "../../../lib/contracts/git";
import {
  ANCESTOR_DIGITS,
  type Ancestry,
  type Commit,
  MOST_ANCESTORS,
} from "../../../lib/contracts/release-format";
import { printable } from "../../terminal/text";

/** A work tree at one moment. */
export interface Repository {
  /** Its top folder. */
  readonly folder: string;
  readonly commit: Commit;
  readonly ancestry: Ancestry;
}

/** Where a checkout stands in relation to another commit. `apart` means that neither contains the other. */
export type Relation = "contains" | "older" | "apart";

/** Variables in which GitHub and GitLab name the branch of a checkout that has none. */
const BRANCH_VARIABLES = ["CI_COMMIT_BRANCH", "GITHUB_HEAD_REF", "GITHUB_REF_NAME"];

const MOST_CHARACTERS = 100;

/** A text from git or the environment as one short line. */
export function shortLine(text: string): string {
  return [...printable(text).trim()].slice(0, MOST_CHARACTERS).join("");
}

/** The top of the work tree that has a folder. A repository that ignores the folder says nothing about its files, so it does not count. */
export function workTreeOf(folder: string): string | undefined {
  const top = workTreeAround(folder);
  if (top === undefined || !exists(folder)) return undefined;
  const path = relative(top, fs.realpathSync(folder));
  return path && ignoredAmong(top, [path]).length > 0 && trackedAt(top, path).length === 0 ? undefined : top;
}

/** Reads the top folder of a work tree. The result is undefined if it has no commit yet. */
export function readRepository(folder: string): Repository | undefined {
  // This fails if the branch is damaged, which the next command would take for one without a commit.
  const ownBranch = askGit(folder, ["symbolic-ref", "--quiet", "--short", "HEAD"]);
  const id = askGit(folder, ["rev-parse", "--quiet", "--verify", "HEAD"]);
  if (id === undefined) return undefined;
  // Unlike `log`, this has the parents in a shallow clone too.
  const [head = "", message = ""] = git(folder, ["cat-file", "commit", id]).split("\n\n");
  const parents = [...head.matchAll(/^parent (\w+)$/gm)].map(([, parent = ""]) => parent);
  const listed = git(folder, ["rev-list", "--skip=1", `--max-count=${MOST_ANCESTORS}`, id, "--"]);
  const ancestors = [...parents, ...listed.split("\n")]
    .filter(Boolean)
    .map((one) => one.slice(0, ANCESTOR_DIGITS));
  const branch = ownBranch ?? BRANCH_VARIABLES.map((name) => process.env[name]).find(Boolean);
  const commit: Commit = {
    id,
    // To find renames, a partial clone would have to fetch files.
    isDirty: git(folder, ["status", "--porcelain", "--untracked-files=normal", "--no-renames"]) !== "",
    subject: shortLine(message.split("\n")[0] ?? ""),
    branch: branch && shortLine(branch),
    time: Number(/^committer .* (\d+) \S+$/m.exec(head)?.[1] ?? 0),
  };
  const isShallow = git(folder, ["rev-parse", "--is-shallow-repository"]) === "true";
  return {
    folder,
    commit,
    ancestry: { id, ancestors: [...new Set(ancestors)], isShallow },
  };
}

/** Undefined if the clone lacks the other commit, or is too shallow to tell. */
export function relationTo({ folder, commit, ancestry }: Repository, other: string): Relation | undefined {
  if (other === commit.id || ancestry.ancestors.includes(other.slice(0, ANCESTOR_DIGITS))) return "contains";
  if (!/^[0-9a-f]{40,64}$/.test(other) || !hasCommit(folder, other)) return undefined;
  const base = askGit(folder, ["merge-base", commit.id, other]);
  if (base === other) return "contains";
  if (base === commit.id) return "older";
  return ancestry.isShallow ? undefined : "apart";
}
