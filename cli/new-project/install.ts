import * as path from "node:path";
import * as fs from "node:fs";
import type { Origin } from "./packages";
import { readJson, type Versions, writeJson } from "./json-file";
import { runProgram } from "./run-program";

/** Packages that a project needs besides ours. It gets the versions with which the library is tested. */
const NEEDED = [
  ...["@cdktf/provider-aws", "@cdktf/provider-null", "@types/node"],
  ...["cdktf", "cdktf-cli", "constructs", "tsx"],
];

/** The newest compiler, which a project gets as `typescript`. Here that name belongs to the last version with an API for our tools. */
const COMPILER = "@typescript/native";

/**
 * Copies the packages that a project needs from a clone, which is several times faster than unpacking them. `install` then checks their
 * versions, and adds or replaces what it must.
 */
export async function copyInstalled(project: string, origin: Origin, signal: AbortSignal): Promise<void> {
  if (!origin.isClone) return;
  const [from, to] = [path.join(origin.library, "node_modules"), path.join(project, "node_modules")];
  const { dependencies } = readJson<{ dependencies: Versions }>(path.join(origin.library, "package.json"));
  const names = withDependencies(lockedPackages(origin), [...NEEDED, ...Object.keys(dependencies)]);
  const present = [...names, ".bin"].filter((name) =>
    fs.lstatSync(path.join(from, name), { throwIfNoEntry: false })?.isDirectory(),
  );
  for (const scope of new Set(present.map((name) => path.dirname(name)))) {
    fs.mkdirSync(path.join(to, scope), { recursive: true });
    const folders = present.filter((name) => path.dirname(name) === scope);
    await runProgram(from, ["cp", "-RP", "--", ...folders, path.join(to, scope)], signal);
  }
  if (present.includes(".bin")) removeDeadLinks(path.join(to, ".bin"));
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
  const tested = readJson<Record<"dependencies" | "devDependencies", Versions>>(
    path.join(origin.library, "package.json"),
  );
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
  const { [`node_modules/${COMPILER}`]: compiler, ...locked } = lockedPackages(origin);
  const packages = { "": {}, ...locked, ...(compiler && { "node_modules/typescript": compiler }) };
  const lock = { lockfileVersion: 3, packages };
  writeJson(path.join(project, "package-lock.json"), lock);
  const quick = ["--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"];
  await runProgram(project, ["npm", "install", "--include=dev", ...quick], signal);
}

function removeDeadLinks(folder: string): void {
  for (const link of fs.readdirSync(folder).map((name) => path.join(folder, name))) {
    if (!fs.existsSync(link)) fs.unlinkSync(link);
  }
}

interface Locked {
  /** Its real name, if it is installed under an alias. */
  readonly name?: string;
  readonly version?: string;
  readonly resolved?: string;
  /** Bundled packages have none. */
  readonly integrity?: string;
  readonly dependencies?: Versions;
  readonly optionalDependencies?: Versions;
}

/** The packages of a lock file, by their folders, like `node_modules/tsx`. */
type Lock = Readonly<Record<string, Locked>>;

/** The packages from a registry in the origin's lock file; none if it has no such file. */
export function lockedPackages({ library, isClone }: Origin): Lock {
  const file = path.join(library, isClone ? "." : "../..", "package-lock.json");
  const { packages = {} } = fs.existsSync(file) ? readJson<{ packages?: Lock }>(file) : {};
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
