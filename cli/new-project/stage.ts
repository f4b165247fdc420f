import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isStray } from "../../lib/contracts/stray-files";
import { bundlePackages } from "./bundle-packages";
import { readJson, type Versions, writeJson } from "./json-file";
import { redirectCoreImports } from "./core-imports";

/** Documents that are published with the code. */
export const DOCUMENTS = ["README.md", "LICENSE", "CHANGELOG.md"];

/** The folders of the commands, which are published as sources. */
export const COMMAND_FOLDERS = ["tools", "cli", "client", "simulation", "machines/protocol"];

/** The files that constructs send to machines as they are. */
export const SCRIPT_FOLDERS = ["machines/rootfs", "machines/scripts"];

/** Keys of package.json that are only for this repository. */
const NOT_PUBLISHED = ["workspaces", "scripts", "allowScripts", "overrides"];

/**
 * Packages that only the commands need, and that bring install scripts. They work without those, so we bundle them, and users have
 * none to approve. The program of esbuild comes from our `optionalDependencies`.
 */
const WITH_SCRIPTS = ["esbuild", "tsx"];

/**
 * The same for the simulators, which find these in `simulation/node_modules`. They are no `bundleDependencies`, because npm ignores
 * `allowScripts` for those, and would compile their add-ons in every clone.
 */
export const FOR_SIMULATORS = ["@grpc/grpc-js", "@grpc/proto-loader", "ssh2"];

/** The keys of package.json that differ between the library alone and the package for npm. */
interface Manifest {
  readonly bin?: Readonly<Record<string, string>>;
  readonly dependencies?: Versions;
  readonly optionalDependencies?: Versions;
  readonly bundleDependencies?: readonly string[];
}

/**
 * Copies the published parts of the library into a separate folder, because jsii writes its output next to the sources, and
 * tsx and jest would run that output instead of the sources.
 *
 * @param repository this repository
 * @param stage the folder; it is deleted first. Compilers find the packages that are not bundled in a `node_modules` above it
 */
export function stageLibrary(repository: string, stage: string): void {
  stageSources(repository, stage);
  copyFolders(repository, stage, SCRIPT_FOLDERS);
  execFileSync(process.execPath, [join(repository, "machines/bundle.js"), join(stage, "machines/bundles")]);
}

/** The same without the files of machines, which is enough for jsii. */
export function stageSources(repository: string, stage: string): void {
  rmSync(stage, { recursive: true, force: true });
  mkdirSync(stage, { recursive: true });
  for (const name of DOCUMENTS) cpSync(join(repository, name), join(stage, name));
  copyFolders(repository, stage, ["lib"]);
  const manifest = libraryManifest(readFileSync(join(repository, "package.json"), "utf8"));
  writeFileSync(join(stage, "package.json"), manifest);
  bundlePackages(repository, stage, (JSON.parse(manifest) as Manifest).bundleDependencies ?? []);
}

/**
 * Adds the commands and their dependencies to a compiled library, and lets it work with CDK Terrain. That makes it the package for
 * npm. The packages for other languages are made without both.
 */
export function addCommands(repository: string, stage: string): void {
  redirectCoreImports(join(stage, "lib"));
  copyFolders(repository, stage, COMMAND_FOLDERS);
  bundlePackages(repository, stage, WITH_SCRIPTS);
  bundlePackages(repository, join(stage, "simulation"), FOR_SIMULATORS);
  const own = readJson<Manifest>(join(repository, "package.json"));
  const { bin, dependencies, optionalDependencies, bundleDependencies } = own;
  const file = join(stage, "package.json");
  writeJson(file, { ...readJson<object>(file), bin, dependencies, optionalDependencies, bundleDependencies });
}

/**
 * Returns the package.json of the library alone. jsii accepts only dependencies that are bundled.
 *
 * @param text the package.json of the repository
 */
export function libraryManifest(text: string): string {
  const own = JSON.parse(text) as Manifest;
  const bundleDependencies = own.bundleDependencies?.filter((name) => !WITH_SCRIPTS.includes(name)) ?? [];
  const dependencies = Object.fromEntries(bundleDependencies.map((name) => [name, own.dependencies?.[name]]));
  const manifest = {
    ...own,
    bin: undefined,
    dependencies,
    optionalDependencies: undefined,
    bundleDependencies,
  };
  const published = Object.entries(manifest).filter(([name]) => !NOT_PUBLISHED.includes(name));
  return `${JSON.stringify(Object.fromEntries(published), undefined, 2)}\n`;
}

function copyFolders(repository: string, stage: string, folders: readonly string[]): void {
  // npm packs no links, and one script of the commands is a link to that of machines.
  const options = { recursive: true, dereference: true, filter: isPublished };
  for (const folder of folders) cpSync(join(repository, folder), join(stage, folder), options);
}

function isPublished(source: string): boolean {
  return basename(source) !== "node_modules" && !isStray(basename(source));
}
