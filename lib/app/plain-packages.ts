/**
 * Loads this library, cdktf and its providers without tsx, and from a cache of compiled code. They are plain CommonJS, or plain
 * TypeScript in a clone. tsx still loads all other files. A program must load this file before them: see `preload.ts`.
 */
import { existsSync, readFileSync } from "node:fs";
import { createRequire, Module } from "node:module";
import { dirname, extname, join, sep } from "node:path";
import { CodeCache } from "./code-cache";

const LIBRARY = `${dirname(__dirname)}${sep}`;
const PACKAGE = /(?<=[\\/]node_modules[\\/])(?:@cdktf[\\/]provider-|cdktf[\\/]|constructs[\\/]).*/;
/** Packages that cdktf always imports and seldom calls. They load over 250 files. */
const SELDOM_USED = ["archiver", "semver"];

/** Parts of `Module` that Node does not document. tsx depends on them too. */
type Loadable = Module & { load(file: string): void };
const { _extensions: loaders } = Module as unknown as {
  _extensions: Record<string, (module: Module, file: string) => void>;
};

const ownRequire = createRequire(__filename);
/** Only a clone has TypeScript to compile. */
const esbuild = (__filename.endsWith(".ts") ? ownRequire("esbuild") : undefined) as
  { version: string; transformSync(source: Buffer, options: object): { code: string } } | undefined;
const cdktf = join(ownRequire.resolve("cdktf"), "../..");
const cache = new CodeCache(dirname(cdktf), `${esbuild?.version}${readFileSync(__filename, "utf8")}`);

// A project may install cdktn under the name cdktf. Its code still changes, so it is loaded in the usual way.
const manifest = join(cdktf, "package.json");
if (existsSync(manifest) && (ownRequire(manifest) as { name: string }).name === "cdktf") install();

function install(): void {
  process.once("exit", () => cache.save());
  for (const extension of esbuild ? [".js", ".ts"] : [".js"]) {
    const usual = loaders[extension];
    loaders[extension] = (module, file) => {
      if (!load(module, file)) usual?.(module, file);
    };
  }
}

/** @returns false if the file must be loaded in the usual way */
function load(module: Module, file: string): boolean {
  const name = file.startsWith(LIBRARY) ? file.slice(LIBRARY.length) : PACKAGE.exec(file)?.[0];
  if (name === undefined || !/\.[jt]s$/.test(file)) return false;
  const source = withoutSourceMap(readFileSync(file));
  // Cached code cannot import an ES module.
  if (source.includes("import(")) return false;
  const run = cache.script(name, file, source, () => toCode(source, file)).runInThisContext() as (
    ...args: unknown[]
  ) => void;
  const itsRequire = Object.assign((id: string) => requireFrom(module, id), {
    resolve: (id: string) => createRequire(file).resolve(id),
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
  const options = { sourcefile, loader: "ts", format: "cjs", target: "node20.9", keepNames: true };
  const code =
    esbuild && sourcefile.endsWith(".ts")
      ? `"use strict";${esbuild.transformSync(source, options).code}`
      : source.toString();
  return `(function (exports, require, module, __filename, __dirname) {${code}\n})`;
}

/** Most imports name a file of the same kind nearby. Finding those here saves the long search of tsx and Node. */
function requireFrom(parent: Module, id: string): unknown {
  if (SELDOM_USED.includes(id)) return onFirstUse(() => parent.require(id) as () => unknown);
  if (!id.startsWith(".")) return parent.require(id);
  const file = join(parent.path, `${id}${extname(parent.filename)}`);
  const known = ownRequire.cache[file];
  if (known) return known.exports;
  if (!existsSync(file)) return parent.require(id);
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
