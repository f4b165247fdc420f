/** Loads plain CommonJS and TypeScript without tsx, and from a cache of compiled code. The commands use this file through a link. */
import { readFileSync, statSync } from "node:fs";
import { createRequire, Module } from "node:module";
import { dirname, extname, join } from "node:path";
import { CodeCache } from "./code-cache";

/** Packages that cdktf always imports and seldom calls. They load over 250 files. */
const SELDOM_USED = ["archiver", "semver"];

/** Parts of `Module` that Node does not document. tsx depends on them too. */
type Loadable = Module & { load(file: string): void };
const { _extensions: loaders } = Module as unknown as {
  _extensions: Record<string, (module: Module, file: string) => void>;
};

const ownRequire = createRequire(__filename);

/** The published library has no TypeScript to compile, and may lack esbuild. */
const COMPILES = __filename.endsWith(".ts");

/**
 * Loads some files in that way from now on.
 *
 * @param packages the folder `node_modules`
 * @param folder the name of the cache in it
 * @param nameOf gives a file's name in the cache; undefined for one that is loaded in the usual way
 */
export function cacheModules(
  packages: string,
  folder: string,
  nameOf: (file: string) => string | undefined,
): void {
  const esbuild = COMPILES ? (ownRequire("esbuild/package.json") as { version: string }).version : "";
  const cache = new CodeCache(packages, folder, `${esbuild}${readFileSync(__filename, "utf8")}`);
  process.once("exit", () => cache.save());
  for (const extension of COMPILES ? [".js", ".ts"] : [".js"]) {
    const usual = loaders[extension];
    loaders[extension] = (module, file) => {
      const name = /\.[jt]s$/.test(file) ? nameOf(file) : undefined;
      if (name === undefined || !load(module, file, name, cache)) usual?.(module, file);
    };
  }
}

/** @returns false if the file must be loaded in the usual way */
function load(module: Module, file: string, name: string, cache: CodeCache): boolean {
  const source = withoutSourceMap(readFileSync(file));
  // Cached code cannot import an ES module.
  if (source.includes("import(") && /(?<!typeof )import\(/.test(source.toString())) return false;
  const run = cache.script(name, file, source, () => toCode(source, file)).runInThisContext() as (
    ...args: unknown[]
  ) => void;
  const itsRequire = Object.assign((id: string) => requireFrom(module, id), {
    resolve: (id: string, options?: { paths: string[] }) => createRequire(file).resolve(id, options),
    main: ownRequire.main,
  });
  run.call(module.exports, module.exports, itsRequire, module, file, dirname(file));
  return true;
}

/** Source maps are most of the size of cdktf and its providers. */
function withoutSourceMap(source: Buffer): Buffer {
  const start = source.indexOf("\n//# sourceMappingURL=data:");
  return start < 0 ? source : source.subarray(0, start);
}

function toCode(source: Buffer, sourcefile: string): string {
  const options = { sourcefile, loader: "ts", format: "cjs", target: "node26", keepNames: true };
  const esbuild = () =>
    ownRequire("esbuild") as { transformSync(source: Buffer, options: object): { code: string } };
  const code = sourcefile.endsWith(".ts")
    ? `"use strict";${esbuild().transformSync(source, options).code}`
    : source.toString();
  return `(function (exports, require, module, __filename, __dirname) {${code}\n})`;
}

/** Most imports name a file of the same kind nearby. Finding those here saves the long search of tsx and Node. */
function requireFrom(parent: Module, id: string): unknown {
  if (SELDOM_USED.includes(id)) return onFirstUse(() => parent.require(id) as () => unknown);
  if (!id.startsWith(".")) return parent.require(id);
  const extension = extname(parent.filename);
  const file = join(parent.path, id.endsWith(extension) ? id : `${id}${extension}`);
  const known = ownRequire.cache[file];
  if (known) return known.exports;
  if (!statSync(file, { throwIfNoEntry: false })) return parent.require(id);
  const module = (ownRequire.cache[file] = new Module(file, parent) as Loadable);
  try {
    module.load(file);
  } catch (error) {
    Reflect.deleteProperty(ownRequire.cache, file);
    throw error;
  }
  return module.exports;
}

/** Stands in for the exports of a package, and loads it when they are called or read. */
function onFirstUse(exportsOf: () => () => unknown): unknown {
  return new Proxy(() => undefined, {
    apply: (_, self, args): unknown => Reflect.apply(exportsOf(), self, args),
    get: (_, key): unknown => Reflect.get(exportsOf(), key),
  });
}
