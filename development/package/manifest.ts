import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The parts of a package.json that we read. */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly bin?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
}

/** Reads the package.json of a folder. */
export function readManifest(directory: string): Manifest {
  return JSON.parse(readFileSync(join(directory, "package.json"), "utf8")) as Manifest;
}

/** Name of the file that `npm pack` creates for a package. */
export function tarball({ name, version }: Manifest): string {
  return `${name}-${version}.tgz`;
}

/**
 * Makes sure that the two packages can be installed side by side.
 *
 * @throws Error if their versions differ
 */
export function checkInStep(library: Manifest, tools: Manifest): void {
  if (library.version !== tools.version) {
    throw new Error(
      `${tools.name} has the version ${JSON.stringify(tools.version)}, ${library.name} ${JSON.stringify(library.version)}; ` +
        "set both with: npm version --no-git-tag-version --workspaces --include-workspace-root X.Y.Z",
    );
  }
}
