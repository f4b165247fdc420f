/** Lets one compiled library work in projects for cdktf and for CDK Terrain. The source imports only cdktf and its providers. */
import { globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";

const NAME = String.raw`"(cdktf|@cdktf/provider-[^"]+)"`;
const REQUIRED = new RegExp(String.raw`\brequire\(${NAME}\)`, "g");
const IMPORTED = new RegExp(String.raw`(?<=\bfrom |\bimport\()${NAME}`, "g");

/**
 * Rewrites the imports of those packages: the code gets them from `lib/private/core-packages`, and the types from whichever is there.
 *
 * @param lib the folder of the compiled library
 */
export function redirectCoreImports(lib: string): void {
  const [chooser, types] = [join(lib, "private/core-packages"), join(lib, "core-types")];
  mkdirSync(types);
  for (const file of globSync("**/*.{js,d.ts}", { cwd: lib }).map((name) => join(lib, name))) {
    const pathTo = (target: string): string => JSON.stringify(`./${relative(dirname(file), target)}`);
    const text = readFileSync(file, "utf8");
    writeFileSync(
      file,
      file.endsWith(".js")
        ? text.replace(REQUIRED, `require(${pathTo(chooser)}).corePackage("$1")`)
        : text.replace(IMPORTED, (_, name: string) => pathTo(writeTypes(types, name))),
    );
  }
}

/**
 * TypeScript skips a package that is missing, and takes a name from the first one that exports it.
 *
 * @returns the path by which to import the types
 */
function writeTypes(folder: string, name: string): string {
  const path = join(folder, name.replace(/\W+/g, "-").replace(/^-/, ""));
  const exports = [name.replace("cdktf", "cdktn"), name].map(
    (one) => `// @ts-ignore\nexport * from "${one}";\n`,
  );
  writeFileSync(`${path}.d.ts`, exports.join(""));
  return path;
}
