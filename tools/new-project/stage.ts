import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isStray } from "../system/stray-files";
import { type ImportRoutes, stageReleasedPaths } from "./released-paths";

/** Documents that are published with the code of both packages. */
export const DOCUMENTS = ["README.md", "LICENSE", "CHANGELOG.md"];

/** Keys of package.json that are only for this repository. */
const NOT_PUBLISHED = ["workspaces", "scripts", "allowScripts", "overrides"];

/**
 * Copies the published parts of the library into a separate folder, because jsii writes its output next to the sources, and
 * tsx and jest would run that output instead of the sources.
 *
 * @param repository this repository
 * @param stage the folder; it is deleted first. Compilers find the packages that are not bundled in a `node_modules` above it
 */
export function stageLibrary(repository: string, stage: string): void {
  stageDocuments(repository, stage);
  cpSync(join(repository, "lib"), join(stage, "lib"), { recursive: true, filter: isPublished });
  const bundler = join(repository, "launcher/bundle.js");
  // Earlier releases have no bundle.
  if (existsSync(bundler)) execFileSync(process.execPath, [bundler, join(stage, "lib/mesos/launcher")]);
  const manifest = readFileSync(join(repository, "package.json"), "utf8");
  writeFileSync(join(stage, "package.json"), publishedManifest(manifest, stageReleasedPaths(stage)));
  // npm packs a bundled package only from the library's own node_modules, and not through a link.
  const { bundleDependencies = [] } = JSON.parse(manifest) as { bundleDependencies?: string[] };
  for (const name of bundleDependencies.map((bundled) => join("node_modules", bundled)))
    cpSync(join(repository, name), join(stage, name), { recursive: true, dereference: true });
}

/**
 * Copies the workspace `tools` into a separate folder, together with the documents of the repository. The `files` in its
 * package.json decide what npm publishes.
 *
 * @param repository this repository
 * @param stage the folder; it is deleted first
 */
export function stageTools(repository: string, stage: string): void {
  stageDocuments(repository, stage);
  // npm packs no links, and one script is a link to that of the library.
  cpSync(join(repository, "tools"), stage, { recursive: true, dereference: true, filter: isPublished });
}

/**
 * Returns the published package.json: that of the repository, without the keys that are only for the repository.
 *
 * @param released routes for the import paths of earlier releases
 */
export function publishedManifest(text: string, released?: ImportRoutes): string {
  const own = JSON.parse(text) as Partial<ImportRoutes>;
  const manifest = released ? { ...own, ...released, exports: { ...own.exports, ...released.exports } } : own;
  const published = Object.entries(manifest).filter(([name]) => !NOT_PUBLISHED.includes(name));
  return `${JSON.stringify(Object.fromEntries(published), undefined, 2)}\n`;
}

function isPublished(source: string): boolean {
  return basename(source) !== "node_modules" && !isStray(basename(source));
}

function stageDocuments(repository: string, stage: string): void {
  rmSync(stage, { recursive: true, force: true });
  mkdirSync(stage, { recursive: true });
  for (const name of DOCUMENTS) cpSync(join(repository, name), join(stage, name));
}
