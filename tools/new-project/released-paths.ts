import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";

/**
 * For each release, its import paths that have changed, and the files that now hold their exports. All are relative to `lib`. A row
 * that ends in `/*` is a folder that has moved; the row of a single file wins over it.
 */
type Table = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

type Row = readonly [path: string, files: readonly string[]];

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
  const rows: Row[] = Object.values(JSON.parse(readFileSync(file, "utf8")) as Table).flatMap(Object.entries);
  const routes: Record<string, string> = {};
  const types: Record<string, [string]> = {};
  for (const [path, files] of [
    ...rows.flatMap((row) => filesOfFolder(stage, row)),
    ...rows.filter(([path]) => !path.endsWith("/*")),
  ]) {
    const target = files.length === 1 ? files[0] : writeReExports(stage, `legacy/paths/${path}`, files);
    routes[`./lib/${path}`] = routes[`./lib/${path}.js`] = `./lib/${target}.js`;
    types[`lib/${path}`] = [`lib/${target}.d.ts`];
  }
  return { exports: routes, typesVersions: { "*": types } };
}

/** A row for each source in a folder that has moved. */
function filesOfFolder(stage: string, [path, [target = ""]]: Row): Row[] {
  if (!path.endsWith("/*")) return [];
  return readdirSync(join(stage, "lib", dirname(target)), { recursive: true, encoding: "utf8" })
    .filter((file) => /(?<!\.d)\.ts$/.test(file))
    .map((file) => file.replace(/\.ts$/, ""))
    .map((name) => [path.replace("*", name), [target.replace("*", name)]]);
}

function writeReExports(stage: string, path: string, files: readonly string[]): string {
  const lines = files.map((file) => `export * from "${posix.relative(posix.dirname(path), file)}";\n`);
  const source = join(stage, "lib", `${path}.ts`);
  mkdirSync(dirname(source), { recursive: true });
  writeFileSync(source, lines.join(""));
  return path;
}
