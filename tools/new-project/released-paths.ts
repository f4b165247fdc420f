import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";

/** For each release, its import paths that have changed, and the files that now hold their exports. All are relative to `lib`. */
type Table = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

/** The keys of package.json that route import paths. */
export interface ImportRoutes {
  readonly exports: Readonly<Record<string, string>>;
  /** The same for TypeScript's `moduleResolution: "node"`, which ignores `exports`. */
  readonly typesVersions: Readonly<Record<"*", Record<string, [string]>>>;
}

/**
 * Keeps the import paths of earlier releases working in a staged library, by the table in `lib/legacy/import-paths.json`. A path whose
 * exports are now in several files gets a module that re-exports them all.
 *
 * @returns the routes to add to package.json; undefined for an earlier release, which has no table
 */
export function stageReleasedPaths(stage: string): ImportRoutes | undefined {
  const file = join(stage, "lib/legacy/import-paths.json");
  if (!existsSync(file)) return undefined;
  const rows = Object.values(JSON.parse(readFileSync(file, "utf8")) as Table).flatMap(Object.entries);
  const routes: Record<string, string> = {};
  const types: Record<string, [string]> = {};
  for (const [path, files] of rows) {
    const target = files.length === 1 ? files[0] : writeReExports(stage, `legacy/paths/${path}`, files);
    routes[`./lib/${path}`] = routes[`./lib/${path}.js`] = `./lib/${target}.js`;
    types[`lib/${path}`] = [`lib/${target}.d.ts`];
  }
  return { exports: routes, typesVersions: { "*": types } };
}

function writeReExports(stage: string, path: string, files: readonly string[]): string {
  const lines = files.map((file) => `export * from "${posix.relative(posix.dirname(path), file)}";\n`);
  const source = join(stage, "lib", `${path}.ts`);
  mkdirSync(dirname(source), { recursive: true });
  writeFileSync(source, lines.join(""));
  return path;
}
