import * as fs from "node:fs";
import * as path from "node:path";
import type { Origin } from "./packages";
import { readJson, type Versions } from "./json-file";

/** A package in a lock file. */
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
export function withDependencies(lock: Lock, names: readonly string[]): string[] {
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
