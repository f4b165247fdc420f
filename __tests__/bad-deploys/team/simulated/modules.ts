/// <reference lib="esnext.collection" />
import * as fs from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { transformSync } from "@swc/core";

const REPOSITORY = join(__dirname, "../../../..");

type Exports = Record<string, unknown>;

/** Exports that replace those of files, by their paths in the repository. */
export type Patches = Readonly<Record<string, (modules: Modules) => Exports>>;

/** The files that the names in `require` mean, by the folder and the name. */
const resolved = new Map<string, string>();
const compiled = new Map<string, (...args: unknown[]) => void>();

function fileOf(folder: string, name: string): string {
  const candidates = [".ts", "/index.ts", "", ".js"].map((ending) => join(folder, name + ending));
  return resolved.getOrInsertComputed(`${folder} ${name}`, () =>
    name.startsWith(".")
      ? (candidates.find((file) => fs.statSync(file, { throwIfNoEntry: false })?.isFile()) ?? name)
      : createRequire(__filename).resolve(name),
  );
}

/** Compiles a file into a function of these parameters. */
export function compile(source: string, filename: string, parameters: readonly string[]) {
  const jsc = { target: "esnext", parser: { syntax: "typescript" } } as const;
  const { code } = transformSync(source, {
    filename,
    jsc,
    module: { type: "commonjs", ignoreDynamic: false },
    swcrc: false,
  });
  // The block lets a file declare the name of a parameter.
  return new Function(...parameters, `"use strict"; {${code}\n}\n//# sourceURL=${filename}`) as (
    ...args: unknown[]
  ) => void;
}

/** The modules of one simulated process. Packages are shared, apart from commander, which keeps the command line. */
export class Modules {
  private readonly loaded = new Map<string, { exports: Exports }>();

  constructor(
    private readonly globals: Readonly<Record<string, unknown>>,
    private readonly builtIns: Readonly<Record<string, object>>,
    private readonly patches: Patches,
  ) {
    for (const one of Object.values(builtIns)) Object.assign(one, { __esModule: true, default: one });
  }

  /** @param file a path in the repository */
  public load<T>(file: string): T {
    return this.require(REPOSITORY, `./${file}`) as T;
  }

  private require(folder: string, name: string): unknown {
    if (name in this.builtIns) return this.builtIns[name];
    if (name === "node:module")
      return { createRequire: (file: string) => this.require.bind(this, dirname(file)) };
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- see above
    if (!name.startsWith(".") && name !== "commander") return require(name);
    const file = fileOf(folder, name);
    const known = this.loaded.get(file);
    if (known !== undefined) return known.exports;
    if (file.endsWith(".json")) return JSON.parse(fs.readFileSync(file, "utf8"));
    const module = { exports: {} };
    this.loaded.set(file, module);
    const own = {
      module,
      exports: module.exports,
      require: this.require.bind(this, dirname(file)),
      __filename: file,
      __dirname: dirname(file),
    };
    const parameters = { ...own, ...this.globals };
    const run = compiled.getOrInsertComputed(file, () =>
      compile(fs.readFileSync(file, "utf8"), file, Object.keys(parameters)),
    );
    run(...Object.values(parameters));
    const patch = this.patches[relative(REPOSITORY, file)];
    if (patch !== undefined) module.exports = { __esModule: true, ...module.exports, ...patch(this) };
    return module.exports;
  }
}
