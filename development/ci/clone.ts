import { execFileSync, spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { join } from "node:path";
import { RECORD } from "./record";
import { TEST_FILE } from "./test-files";

/** Questions to git. A change of the record never counts as a change. */
export class Clone {
  constructor(readonly root: string) {}

  head(): string {
    return this.git("rev-parse", "--short=12", "HEAD").trim();
  }

  /** The last commit that has changed the version in `package.json`. */
  versionCommit(): string {
    return this.git("log", "-1", "--format=%H", '-G^  "version":', "--", "package.json").trim();
  }

  /** Also true if both are the same, and false if this clone lacks one. */
  isAncestor(earlier: string, later: string): boolean {
    return spawnSync("git", ["merge-base", "--is-ancestor", earlier, later], { cwd: this.root }).status === 0;
  }

  /** The files in which the work tree differs from a commit, including new ones. */
  changedSince(commit: string): string[] {
    return [
      ...this.paths("diff", "--name-only", "--no-renames", commit, "--"),
      ...this.paths("ls-files", "--others", "--exclude-standard"),
    ];
  }

  /** All files with the suffix of a test, the largest first. */
  testFiles(): string[] {
    return this.paths("ls-files", "--cached", "--others", "--exclude-standard", "__tests__")
      .filter((file) => TEST_FILE.test(file))
      .flatMap((file) => {
        const stats = statSync(join(this.root, file), { throwIfNoEntry: false });
        return stats === undefined ? [] : { file, size: stats.size };
      })
      .sort((a, b) => b.size - a.size)
      .map(({ file }) => file);
  }

  private paths(command: string, ...args: string[]): string[] {
    return this.git(command, "-z", ...args)
      .split("\0")
      .filter((file) => file !== "" && file !== RECORD);
  }

  private git(...args: string[]): string {
    return execFileSync("git", args, { cwd: this.root, encoding: "utf8", maxBuffer: 2 ** 26 });
  }
}
