import { hash } from "node:crypto";
import * as path from "node:path";
import * as fs from "node:fs";
import { exists } from "../../lib/contracts/existence";
import { succeeds } from "../../lib/contracts/attempt";
import { COMPILER, type Origin } from "./packages";
import { readJson, type Versions, writeJson } from "./json-file";
import { runProgram } from "./run-program";

/** Packages that a project needs besides ours. It gets the versions with which the library is tested. */
const NEEDED = [
  ...["@cdktf/provider-aws", "@cdktf/provider-null", "@types/node"],
  ...["cdktf", "cdktf-cli", "constructs", "tsx"],
];

/** The keys of a package.json that npm copies into a lock file. */
const LOCKED_KEYS = [
  ...["version", "license", "bin", "engines"],
  ...[
    "dependencies",
    "optionalDependencies",
    "peerDependencies",
    "peerDependenciesMeta",
    "bundleDependencies",
  ],
];

interface Manifest {
  readonly dependencies: Versions;
  readonly devDependencies: Versions;
  readonly bundleDependencies?: readonly string[];
}

/**
 * Copies the packages that a project needs from a clone, which is several times faster than unpacking them. `install` then checks their
 * versions, and adds or replaces what it must. On one file system the files are hard links, as with pnpm: npm never writes into them.
 */
export async function copyInstalled(project: string, origin: Origin, signal: AbortSignal): Promise<void> {
  if (!origin.isClone) return;
  const [from, to] = [path.join(origin.library, "node_modules"), path.join(project, "node_modules")];
  const { dependencies, bundleDependencies = [] } = readJson<Manifest>(
    path.join(origin.library, "package.json"),
  );
  const unbundled = Object.keys(dependencies).filter((name) => !bundleDependencies.includes(name));
  const lock = lockedPackages(origin);
  const names = withDependencies(lock, [...NEEDED, COMPILER, ...unbundled]);
  const isThere = (folder: string) => fs.lstatSync(folder, { throwIfNoEntry: false })?.isDirectory();
  const present = [...names, ".bin"].filter(
    (name) => name !== COMPILER && name !== "typescript" && isThere(path.join(from, name)),
  );
  const flags = canLink(path.join(from, ".package-lock.json"), project) ? "-RPl" : "-RP";
  const copy = (sources: readonly string[], target: string) =>
    runProgram(from, ["cp", flags, "--", ...sources, target], signal);
  for (const scope of new Set(present.map((name) => path.dirname(name)))) {
    fs.mkdirSync(path.join(to, scope), { recursive: true });
    await copy(
      present.filter((name) => path.dirname(name) === scope),
      path.join(to, scope),
    );
  }
  if (present.includes(".bin")) removeDeadLinks(path.join(to, ".bin"));
  for (const [place, source] of compilerPlaces(lock)) {
    const [target, folder] = [path.join(project, place), path.join(origin.library, source)];
    if (!isThere(folder) || !isThere(path.join(target, "../.."))) continue;
    fs.mkdirSync(path.join(target, "../.bin"), { recursive: true });
    await copy([folder], target);
    // npm downloads a package again if its commands are missing
    for (const [name, file] of Object.entries(lock[source]?.bin ?? {}))
      fs.symlinkSync(`../typescript/${file}`, path.join(target, "../.bin", name));
  }
}

/**
 * Adds the dependencies to a project's package.json, and installs them.
 *
 * @param tarball our package, in the project
 */
export async function install(
  project: string,
  origin: Origin,
  tarball: string,
  signal: AbortSignal,
): Promise<void> {
  const file = path.join(project, "package.json");
  const tested = readJson<Manifest>(path.join(origin.library, "package.json"));
  const needed = Object.entries({ ...tested.dependencies, ...tested.devDependencies }).filter(([name]) =>
    NEEDED.includes(name),
  );
  const dependencies = {
    ...Object.fromEntries(needed),
    typescript: tested.devDependencies[COMPILER]?.replace("npm:typescript@", ""),
    "cdktf-mesos": `file:${path.relative(project, tarball)}`,
  };
  writeJson(file, { ...readJson<object>(file), dependencies });
  // With the origin's versions, npm finds all packages in its cache. It drops those that it does not need.
  const locked = lockedPackages(origin);
  // Without this entry, npm reads the lists of all versions of our peers.
  const own = {
    ...Object.fromEntries(Object.entries(tested).filter(([key]) => LOCKED_KEYS.includes(key))),
    resolved: dependencies["cdktf-mesos"],
    integrity: `sha512-${hash("sha512", fs.readFileSync(tarball), "base64")}`,
  };
  const compilers = compilerPlaces(locked).map(([place, source]) => [place, locked[source]] as const);
  const packages = { "": {}, ...locked, ...Object.fromEntries(compilers), "node_modules/cdktf-mesos": own };
  const lock = { lockfileVersion: 3, packages };
  writeJson(path.join(project, "package-lock.json"), lock);
  const quick = ["--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"];
  await runProgram(project, ["npm", "install", "--include=dev", ...quick], signal);
}

/** A hard link fails between file systems, and to a file of another user. */
function canLink(file: string, folder: string): boolean {
  const link = path.join(folder, ".link");
  return succeeds(() => (fs.linkSync(file, link), fs.unlinkSync(link)));
}

/**
 * The folders of a project's compilers, each with its folder in a clone. `COMPILER` takes the name `typescript`, so the packages that
 * depend on the clone's `typescript` get copies of their own.
 */
function compilerPlaces(lock: Lock): (readonly [place: string, source: string])[] {
  const [usual, newest] = ["node_modules/typescript", `node_modules/${COMPILER}`];
  if (lock[newest] === undefined) return [];
  const own = Object.entries(lock)
    .filter(([place, { dependencies }]) => dependencies?.typescript && !place.includes("/node_modules/"))
    .map(([place]) => `${place}/${usual}`)
    .filter((place) => lock[place] === undefined);
  return [[usual, newest], ...own.map((place) => [place, usual] as const)];
}

function removeDeadLinks(folder: string): void {
  for (const link of fs.readdirSync(folder).map((name) => path.join(folder, name))) {
    if (fs.statSync(link, { throwIfNoEntry: false }) === undefined) fs.unlinkSync(link);
  }
}

interface Locked {
  /** Its real name, if it is installed under an alias. */
  readonly name?: string;
  readonly version?: string;
  readonly resolved?: string;
  /** Bundled packages have none. */
  readonly integrity?: string;
  readonly bin?: Readonly<Record<string, string>>;
  readonly dependencies?: Versions;
  readonly optionalDependencies?: Versions;
}

/** The packages of a lock file, by their folders, like `node_modules/tsx`. */
type Lock = Readonly<Record<string, Locked>>;

/** The packages from a registry in the origin's lock file; none if it has no such file. */
export function lockedPackages({ library, isClone }: Origin): Lock {
  const file = path.join(library, isClone ? "." : "../..", "package-lock.json");
  const { packages = {} } = exists(file) ? readJson<{ packages?: Lock }>(file) : {};
  return Object.fromEntries(
    Object.entries(packages)
      .filter(
        ([place, { resolved = "https:" }]) => place.startsWith("node_modules/") && /^https?:/.test(resolved),
      )
      .map(([place, locked]) => [place, withAddress(place, locked)]),
  );
}

/** These names of packages, and those of all that they depend on. */
function withDependencies(lock: Lock, names: readonly string[]): string[] {
  const found = new Set(names);
  // the loop also visits the names that it adds
  for (const name of found) {
    for (const [place, { dependencies, optionalDependencies }] of Object.entries(lock)) {
      if (!`${place}/`.startsWith(`node_modules/${name}/`)) continue;
      for (const other of Object.keys({ ...dependencies, ...optionalDependencies })) found.add(other);
    }
  }
  return [...found];
}

/**
 * Adds the address of a package's tarball if the lock file omits it. Otherwise npm reads the list of all versions of each package to
 * find it. npm replaces this host with the user's registry.
 */
function withAddress(place: string, locked: Locked): Locked {
  const { name = place.replace(/.*node_modules\//, ""), version, integrity } = locked;
  if (integrity === undefined) return locked;
  return {
    resolved: `https://registry.npmjs.org/${name}/-/${path.posix.basename(name)}-${version}.tgz`,
    ...locked,
  };
}
