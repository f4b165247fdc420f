import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { outputOf } from "../project/command-run";
import { DEFAULT_SYSTEM, type SystemName, SYSTEMS } from "./systems";

/** Folders that the lab keeps between runs, outside of any project. */
export interface Cached {
  /** The system that they hold. */
  readonly system: SystemName;
  /** The tree of files machines start from. */
  readonly tree: string;
  /** The repository nodes install packages from: a folder whose `debian/` an HTTP server serves. */
  readonly repository: string;
}

/** Files and folders here from which the tree is built. */
const TREE_SOURCES = ["build-tree", "debian.sh", "image", "packages/image.txt"];

/** Files here from which the repository is built, besides the tree. */
const REPOSITORY_SOURCES = ["build-repository", "repository.sh", "packages/repository.txt"];

/** Files here from which the layer is built that the images of simulated services have in common. */
const TASK_BASE_SOURCES = ["build-task-base", "debian.sh", "packages/task-image.txt"];

/** Files here that put another jq into the repository. */
const JQ_SOURCES = ["build-jq-repository"];

/** Files here that add what real programs need to the repository, and check them. */
const PROGRAM_SOURCES = ["build-program-repository", "packages/node.txt"];

/** Files here from which the tree of virtual machines is built, besides that of containers. */
const VIRTUAL_SOURCES = ["virtual/build-tree", "virtual/init", "repository.sh", "packages/virtual.txt"];

/** Lines in the builders' output that show their progress. */
const PROGRESS = /^(?:I: (?<step>.*?)(?:\.\.\.)?|(?<fetched>Fetched .*))$/;

/**
 * Builds the tree and the repository if the cache lacks them. A change in their sources, such as a list of packages, builds them
 * again. The variable LAB_JQ may name a folder with a jq that machines install instead of Debian's.
 *
 * @param print takes a line for each phase
 * @throws Error with the last lines of a build that failed
 */
export async function prepareCache(
  print: (line: string) => void,
  system: SystemName = DEFAULT_SYSTEM,
): Promise<Cached> {
  const cache = systemDirectory(system);
  const treeKey = keyOf(TREE_SOURCES);
  const tree = path.join(cache, `tree-${treeKey}`);
  await build(tree, "build-tree", [], print, system);
  const repository = path.join(cache, `repository-${treeKey}-${keyOf(REPOSITORY_SOURCES)}`);
  await build(repository, "build-repository", [tree], print, system);
  const { LAB_JQ: jq } = process.env;
  if (jq === undefined) return { system, tree, repository };
  const other = `${repository}-${path.basename(jq)}-${keyOf(JQ_SOURCES)}`;
  await build(other, "build-jq-repository", [repository, jq], print);
  return { system, tree, repository: other };
}

/**
 * Makes a repository that also has what given programs need, and checks that these start on a machine. That is done once for each
 * version of them.
 *
 * @param files packages, and programs that need no installation
 * @throws Error with the fix, when a program does not start
 */
export async function prepareRepositoryFor(
  files: readonly string[],
  { system, tree, repository }: Cached,
  print: (line: string) => void,
): Promise<string> {
  const key = createHash("sha256").update([repository, keyOf(PROGRAM_SOURCES)].join());
  for (const file of files) key.update(fs.readFileSync(file));
  const target = path.join(systemDirectory(system), `programs-${key.digest("hex").slice(0, 12)}`);
  await build(target, "build-program-repository", [tree, repository, ...files], print, system);
  return target;
}

/** Makes the tree that virtual machines start from, and returns its folder. */
export async function prepareVirtualTree(
  { system, tree }: Cached,
  print: (line: string) => void,
): Promise<string> {
  const target = `${tree}-virtual-${keyOf(VIRTUAL_SOURCES)}`;
  await build(target, "virtual/build-tree", [tree], print, system);
  return target;
}

/** Makes the layer that the images of simulated services have in common, and returns its file. */
export async function prepareTaskBase(print: (line: string) => void): Promise<string> {
  const target = path.join(cacheDirectory(process.env), `task-base-${keyOf(TASK_BASE_SOURCES)}`);
  await build(target, "build-task-base", [], print);
  return path.join(target, "layer.tar.gz");
}

/**
 * Folder of the cache.
 *
 * @see https://specifications.freedesktop.org/basedir-spec/latest/
 */
export function cacheDirectory({ XDG_CACHE_HOME: cacheHome = "" }: NodeJS.ProcessEnv): string {
  // the specification says to ignore relative paths
  const home = path.isAbsolute(cacheHome) ? cacheHome : path.join(os.homedir(), ".cache");
  return path.join(home, "cdktf-mesos-lab");
}

/** Folder of the cache for one system. Each has its own, so that a build for one does not wait for a build for another. */
function systemDirectory(system: SystemName): string {
  return path.join(cacheDirectory(process.env), system === DEFAULT_SYSTEM ? "" : system);
}

/** Hash over the contents of some files and folders of the lab. */
export function keyOf(sources: readonly string[]): string {
  const hash = createHash("sha256");
  for (const file of sources.flatMap((source) => filesOf(path.join(__dirname, source)))) {
    hash
      .update(`${path.relative(__dirname, file)}\0`)
      .update(fs.readFileSync(file))
      .update("\0");
  }
  return hash.digest("hex").slice(0, 12);
}

function filesOf(source: string): string[] {
  if (!fs.statSync(source).isDirectory()) return [source];
  return fs
    .readdirSync(source)
    .sort()
    .flatMap((entry) => filesOf(path.join(source, entry)));
}

/** Runs a build in namespaces that end with this process, so that an interrupted build leaves no process and no mount. */
const ISOLATED = [
  "--pdeathsig",
  "KILL",
  "unshare",
  "--mount",
  "--pid",
  "--fork",
  "--kill-child",
  "--mount-proc",
];

/**
 * Fills a folder of the cache, unless it is there.
 *
 * @param script takes the folder and the arguments; its path starts here
 * @param system whose packages the script downloads
 * @throws Error with the last lines of a build that failed
 */
export async function build(
  target: string,
  script: string,
  args: readonly string[],
  print: (line: string) => void,
  system: SystemName = DEFAULT_SYSTEM,
): Promise<void> {
  if (fs.existsSync(target)) return;
  print(`building ${target}, once`);
  const once = [path.join(__dirname, "build-once"), target, path.resolve(__dirname, script), ...args];
  const env = { ...process.env, LAB_RELEASE: SYSTEMS[system].release, LAB_SYSTEM: SYSTEMS[system].title };
  const child = spawn("setpriv", [...ISOLATED, "bash", ...once], { env, stdio: ["ignore", "pipe", "pipe"] });
  const { code, output } = await outputOf(child, (line) => {
    const progress = PROGRESS.exec(line)?.groups;
    if (progress) print(`  ${progress.step ?? progress.fetched}`);
  });
  if (code === 0) return;
  const lines = output.split("\n");
  const refusal = lines.find((line) => line.startsWith("lab: "));
  if (refusal !== undefined) throw new Error(refusal);
  throw new Error(
    `lab: ${script} must succeed, got exit code ${code} after ${JSON.stringify(lines.slice(-5).join("\n"))}; ` +
      "fix that and run it again",
  );
}
