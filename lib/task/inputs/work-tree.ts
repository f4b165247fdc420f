import * as fs from "node:fs";
import { join } from "node:path";
import { shellWord } from "../../contracts/shell-word";
import { exists } from "../../contracts/existence";
import { askGit, folderWithGit, git, hasCommit, ignoredAmong } from "../../contracts/git";
import { lineage } from "../../contracts/upload-format";

/** A file or a submodule of the commit that a work tree lacks. */
export interface Gap {
  readonly path: string;
  /** Follows the path in a message. */
  readonly problem: string;
  /** The command that closes it. */
  readonly fix: string;
}

/** The filters that leave a stand-in for a file until they are set up, by their names in `.gitattributes`. */
const FILTERS = [
  {
    name: /^lfs$/,
    start: "version https://git-lfs",
    problem: "is only a pointer of Git LFS",
    fix: "git lfs install && git lfs pull",
  },
  { name: /^git-crypt/, start: "\0GITCRYPT\0", problem: "is still encrypted", fix: "git-crypt unlock" },
];

/** File managers leave these in any folder, and no task misses them. */
const LITTER = /(?:^|\/)(?:\.DS_Store|Thumbs\.db|desktop\.ini)$/;

/** A path without digits and capitals, and so without a hash, a date or a version. */
const LASTING = /^[a-z./_-]+$/;

/** A folder with more files is the output of a tool, such as `node_modules`. */
const MOST_NAMED = 20;

const UPDATE = "git submodule update --init --recursive";

/** Compares a work tree with its index. Paths are relative to its top. All members throw if git cannot read the repository. */
export class WorkTree {
  /** The commit of each submodule. */
  public readonly submodules = new Map<string, string>();
  /** The files that a sparse checkout leaves out. */
  public readonly sparse: Gap[] = [];
  /** With the folders above them. */
  private readonly tracked = new Set<string>();

  constructor(public readonly top: string) {
    for (const line of git(top, ["ls-files", "--stage", "-t", "-z"]).split("\0")) {
      const [, tag, mode, id = "", path = ""] = /^(.) (\d+) (\w+) \d\t(.*)$/s.exec(line) ?? [];
      for (const one of lineage(path)) this.tracked.add(one);
      if (tag === "S" && !fs.lstatSync(join(top, path), { throwIfNoEntry: false }))
        this.sparse.push({
          path,
          problem: "is outside the sparse checkout",
          fix: "git sparse-checkout disable",
        });
      else if (mode === "160000") this.submodules.set(path, id);
    }
  }

  /** Whether a submodule has a repository here. */
  public isCheckedOut(submodule: string): boolean {
    return folderWithGit(join(this.top, submodule)) === join(this.top, submodule);
  }

  /** A submodule with further commits is somebody's work, like an uncommitted edit. One that lacks the recorded commit was not updated. */
  public gapOf(submodule: string): Gap | undefined {
    const [folder, id] = [join(this.top, submodule), this.submodules.get(submodule) as string];
    const gap = (problem: string, fix = UPDATE) => ({
      path: submodule,
      problem: `is a submodule that ${problem}`,
      fix,
    });
    if (!exists(folder) || fs.readdirSync(folder).every((name) => /^\.(?:git|DS_Store)$/.test(name)))
      return exists(join(folder, ".git"))
        ? gap("has lost its files", `git -C ${shellWord(submodule)} checkout .`)
        : gap("is not checked out");
    if (!this.isCheckedOut(submodule)) return undefined;
    const isCurrent =
      hasCommit(folder, id) && askGit(folder, ["merge-base", "--is-ancestor", id, "HEAD"]) !== undefined;
    return isCurrent ? undefined : gap(`lacks its recorded commit ${id.slice(0, 7)}`);
  }

  /** Those of some files that have a stand-in for their content. */
  public standIns(files: readonly string[]): Gap[] {
    const input = files.flatMap((path) => (this.tracked.has(path) ? `${path}\0` : [])).join("");
    const output = input && git(this.top, ["check-attr", "--stdin", "-z", "filter"], input);
    return [...output.matchAll(/([^\0]+)\0filter\0([^\0]*)\0/g)].flatMap(([, path = "", filter = ""]) =>
      FILTERS.filter(({ name, start }) => name.test(filter) && beginsWith(join(this.top, path), start)).map(
        ({ problem, fix }) => ({ path, problem, fix }),
      ),
    );
  }

  /**
   * Those of some files that git ignores. A folder that is ignored as a whole stands for those of its files whose names may change with
   * each build, or for all if they are many.
   *
   * @param within the outermost folder that may do so
   */
  public ignored(files: readonly string[], within: string): string[] {
    const untracked = (file: string) =>
      lineage(file).filter((path) => path.length >= within.length && !this.tracked.has(path));
    const ignored = new Set(ignoredAmong(this.top, [...new Set(files.flatMap(untracked))]));
    const byOutermost = Map.groupBy(
      files.filter((file) => !LITTER.test(file)),
      (file) => untracked(file).findLast((path) => ignored.has(path)),
    );
    return [...byOutermost].flatMap(([outermost, inner]) => {
      if (outermost === undefined || inner[0] === outermost) return outermost ?? [];
      const named =
        inner.length > MOST_NAMED ? [] : inner.filter((file) => LASTING.test(file.slice(outermost.length)));
      return [`${outermost}/`, ...named];
    });
  }
}

function beginsWith(file: string, start: string): boolean {
  if (!fs.lstatSync(file).isFile()) return false;
  const [descriptor, head] = [fs.openSync(file, "r"), Buffer.alloc(start.length)];
  try {
    return head.toString("latin1", 0, fs.readSync(descriptor, head)) === start;
  } finally {
    fs.closeSync(descriptor);
  }
}
