import * as fs from "node:fs";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { readJson, type Versions } from "../../new-project/json-file";
import { runProgram } from "../../new-project/run-program";
import { readCdktfJson } from "../../../client/stacks/cdktf-json";
import type { Undo } from "./undo";

export const PACKAGE = "cdktf-mesos";

/** The keys of package.json that list packages to install. */
export const SECTIONS = ["dependencies", "devDependencies", "optionalDependencies"] as const;

type Manifest = Partial<Record<"name" | "version", string> & Record<(typeof SECTIONS)[number], Versions>>;

/** How a project has got cdktf-mesos. All paths are absolute. */
export interface Installation {
  /** The folder with the program. */
  readonly project: string;
  /** The folder of the package.json that depends on cdktf-mesos, or of the clone. */
  readonly home: string;
  /** The folder with the lock file. It differs from `home` in an npm workspace. */
  readonly root: string;
  /** Whether the program is in a clone of our repository. */
  readonly isClone: boolean;
  /** All dependencies of `home`, before the upgrade. */
  readonly declared: Versions;
}

/** @throws Error if the folder is no project, or npm does not install its constructs */
export async function findInstallation(folder: string, signal: AbortSignal): Promise<Installation> {
  const { language = "typescript" } = readCdktfJson(path.resolve(folder)) as { language?: string };
  const byHand =
    "install the new version yourself, as docs/upgrade.md describes, and run npx cdktf-mesos deploy";
  if (language !== "typescript")
    throw new Error(`npm does not install the constructs for ${language}; ${byHand}`);
  const project = fs.realpathSync(folder);
  const home = upwards(project).find((one) => manifestIn(one).name === PACKAGE || PACKAGE in declaredIn(one));
  if (home === undefined)
    throw new Error(`no package.json in or above ${project} depends on ${PACKAGE}; see docs/install.md`);
  const locks = upwards(home).flatMap((one) =>
    ["package-lock.json", "pnpm-lock.yaml", "yarn.lock", "bun.lock", "bun.lockb"].map((name) =>
      path.join(one, name),
    ),
  );
  const lock = locks.find((file) => exists(file));
  if (lock?.endsWith("package-lock.json") === false)
    throw new Error(`${lock} belongs to another package manager than npm; ${byHand}`);
  // npm masks parts of a path that look like secrets, so only its depth is used
  const depth = upwards((await runProgram(home, ["npm", "prefix"], signal)).trim()).length;
  const root = upwards(home).at(-depth) ?? home;
  const modules = path.join(root, "node_modules");
  if (fs.lstatSync(modules, { throwIfNoEntry: false })?.isSymbolicLink())
    throw new Error(`${modules} is a link; upgrade the project that it points to`);
  const declared = declaredIn(home);
  return { project, home, root, isClone: !(PACKAGE in declared), declared };
}

/** The folder of a package that the project uses. It may be missing. */
export function packageFolder({ home, root, isClone }: Installation, name = PACKAGE): string {
  if (isClone) return home;
  const own = path.join(home, "node_modules", name);
  return exists(own) ? own : path.join(root, "node_modules", name);
}

/** The project's own program `cdktf-mesos`. */
export function programOf(installation: Installation): string {
  return path.join(packageFolder(installation), "tools/bin/cdktf-mesos.js");
}

/** The package.json of a folder; empty if it has none. */
export function manifestIn(folder: string): Manifest {
  const file = path.join(folder, "package.json");
  return exists(file) ? readJson<Manifest>(file) : {};
}

function declaredIn(folder: string): Versions {
  const manifest = manifestIn(folder);
  return Object.fromEntries(SECTIONS.flatMap((section) => Object.entries(manifest[section] ?? {})));
}

function upwards(folder: string): string[] {
  return path.dirname(folder) === folder ? [folder] : [folder, ...upwards(path.dirname(folder))];
}

/** An upgrade that is under way. */
export interface Work extends Installation {
  readonly undo: Undo;
  /** Announces a phase. */
  readonly announce: (text: string) => void;
  readonly signal: AbortSignal;
}

/** Runs `npm install` in the project, also for its development dependencies. */
export async function npmInstall({ home, signal }: Work, ...args: string[]): Promise<void> {
  await runProgram(
    home,
    ["npm", "install", "--include=dev", "--no-audit", "--no-fund", "--loglevel=error", ...args],
    signal,
  );
}
