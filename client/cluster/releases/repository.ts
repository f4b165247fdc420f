/** Reads git. Nothing here changes a repository or uses the network, and a failure only means that the answer is not known. */
import { spawnSync } from "node:child_process";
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

/** In a hook, these would lead git to the hook's repository from any folder. */
const OF_HOOKS = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };

const MOST_CHARACTERS = 100;

/** The output of git; undefined if it fails, or is not installed. */
export function git(folder: string, ...args: string[]): string | undefined {
  const { status, stdout } = spawnSync("git", args, {
    cwd: folder,
    env: { ...process.env, ...OF_HOOKS, GIT_OPTIONAL_LOCKS: "0", GIT_NO_LAZY_FETCH: "1" },
    encoding: "utf8",
    stdio: ["ignore", "pipe", "ignore"],
    maxBuffer: Infinity,
    timeout: 60_000,
  });
  return status === 0 ? stdout.replace(/\n$/, "") : undefined;
}

/** A text from git or the environment as one short line. */
export function shortLine(text: string): string {
  return [...printable(text).trim()].slice(0, MOST_CHARACTERS).join("");
}

/** The top of the work tree that has a folder. A repository that ignores the folder says nothing about its files, so it does not count. */
export function workTreeOf(folder: string): string | undefined {
  const [top, prefix] = git(folder, "rev-parse", "--show-toplevel", "--show-prefix")?.split("\n") ?? [];
  const isIgnored = (): boolean =>
    git(folder, "check-ignore", "--quiet", "--no-index", ".") !== undefined && !git(folder, "ls-files", ".");
  return top && !(prefix && isIgnored()) ? top : undefined;
}

/** Reads the top folder of a work tree. The result is undefined if it has no commit yet. */
export function readRepository(folder: string): Repository | undefined {
  const [isShallow, id] =
    git(folder, "rev-parse", "--is-shallow-repository", "HEAD^{commit}")?.split("\n") ?? [];
  if (id === undefined) return undefined;
  // Unlike `log`, this has the parents in a shallow clone too.
  const [head = "", message = ""] = (git(folder, "cat-file", "commit", id) ?? "").split("\n\n");
  const parents = [...head.matchAll(/^parent (\w+)$/gm)].map(([, parent = ""]) => parent);
  const listed = git(folder, "rev-list", "--skip=1", `--max-count=${MOST_ANCESTORS}`, id, "--") ?? "";
  const ancestors = [...parents, ...listed.split("\n")]
    .filter(Boolean)
    .map((one) => one.slice(0, ANCESTOR_DIGITS));
  const branch =
    git(folder, "symbolic-ref", "--quiet", "--short", "HEAD") ??
    BRANCH_VARIABLES.map((name) => process.env[name]).find(Boolean);
  const commit: Commit = {
    id,
    isDirty: git(folder, "status", "--porcelain", "--untracked-files=normal") !== "",
    subject: shortLine(message.split("\n")[0] ?? ""),
    branch: branch && shortLine(branch),
    time: Number(/^committer .* (\d+) \S+$/m.exec(head)?.[1] ?? 0),
  };
  return {
    folder,
    commit,
    ancestry: { id, ancestors: [...new Set(ancestors)], isShallow: isShallow === "true" },
  };
}

/** Undefined if the clone lacks the other commit, or is too shallow to tell. */
export function relationTo({ folder, commit, ancestry }: Repository, other: string): Relation | undefined {
  if (other === commit.id || ancestry.ancestors.includes(other.slice(0, ANCESTOR_DIGITS))) return "contains";
  if (!/^[0-9a-f]{40,64}$/.test(other) || git(folder, "cat-file", "-e", other) === undefined)
    return undefined;
  const base = git(folder, "merge-base", commit.id, other);
  if (base === other) return "contains";
  if (base === commit.id) return "older";
  return ancestry.isShallow ? undefined : "apart";
}
