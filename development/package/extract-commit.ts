import { execFileSync, spawnSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY } from "../repository";

/** The oldest release with a cluster on AWS. The drills migrate it, and the benchmark of boots compares with it. */
export const FIRST_RELEASE = "561a810";

/** The oldest release with a cluster on hosts, which the drills migrate. */
export const SECOND_RELEASE = "5f41f44";

/** The last release. Programs and scripts that follow its manual must keep working. */
export const DOCUMENTED_RELEASE = "23960014";

/** Files of the app in all releases: an update replaces all of them and keeps the states beside them. */
export const APP = ["lib", "main.ts", "cdktf.json", "package.json", "tsconfig.json"] as const;

/** The folders with the programs of machines, provisioners and commands, of which each release has some or none. */
export const PROGRAMS = ["launcher", "agent", "machines", "client", "cli", "simulation"] as const;

/**
 * Writes the app of a release, by default the first one, into a folder, ready for `cdktf`, with the packages of this clone.
 *
 * @param others more files and folders to write, if the release has them
 * @throws Error when the commit is not in this clone, as in a shallow one
 */
export function checkOutRelease(
  directory: string,
  release = FIRST_RELEASE,
  others: readonly string[] = [],
): void {
  extractCommit(REPOSITORY, release, [...APP, ...presentIn(release, [...PROGRAMS, ...others])], directory);
  symlinkSync(join(REPOSITORY, "node_modules"), join(directory, "node_modules"));
}

/** Those of the paths that a commit has. */
export function presentIn(commit: string, paths: readonly string[]): string[] {
  return paths.filter(
    (path) => spawnSync("git", ["-C", REPOSITORY, "cat-file", "-e", `${commit}:${path}`]).status === 0,
  );
}

/**
 * Writes files of a commit into a folder.
 *
 * @param repository a clone
 * @param paths files and folders to write
 * @throws Error when the commit is not in the clone, as in a shallow one
 */
export function extractCommit(
  repository: string,
  commit: string,
  paths: readonly string[],
  directory: string,
): void {
  let archive: Buffer;
  try {
    archive = execFileSync("git", ["-C", repository, "archive", commit, ...paths], {
      maxBuffer: 2 ** 26,
      stdio: ["ignore", "pipe", "pipe"],
    });
  } catch (cause) {
    throw new Error(`commit ${commit} cannot be read from this clone; run: git fetch --unshallow`, { cause });
  }
  execFileSync("tar", ["-x", "-C", directory], { input: archive });
}
