/** Keeps `cdktf-mesos-tools` working, the package in which earlier releases have the commands. */
import * as fs from "node:fs";
import * as path from "node:path";
import { readJson } from "./json-file";

/** The commands' folder, as other packages import it. */
const TOOLS = "cdktf-mesos/tools";

const MISSING =
  "cdktf-mesos-tools only forwards to the package cdktf-mesos, which is missing or too old; " +
  "install cdktf-mesos-VERSION.tgz from the same build too";

/** The library is an optional peer, so that npm never downloads it: anyone could publish a package of that name. */
export const LIBRARY_AS_PEER = {
  peerDependencies: { "cdktf-mesos": "*" },
  peerDependenciesMeta: { "cdktf-mesos": { optional: true } },
};

/** For each module of a release, the modules that now have some of its exports, and their names. */
type MovedExports = Record<string, Record<string, string>>;

/** In a copy of `tools/`, exports each name that has moved from its released path too. */
export function restoreMovedExports(folder: string): void {
  const table = path.join(folder, "new-project/moved-exports.json");
  // Earlier releases have none.
  if (!fs.existsSync(table)) return;
  for (const [released, homes] of Object.entries(readJson<MovedExports>(table))) {
    const file = path.join(folder, `${released}.ts`);
    const lines = Object.entries(homes)
      .map(([home, names]) => `export { ${names} } from "${home}";\n`)
      .join("");
    // The copy of an installed package already has them.
    if (!fs.existsSync(file) || !fs.readFileSync(file, "utf8").endsWith(lines))
      fs.appendFileSync(file, lines);
  }
}

/** In a copy of `tools/`, replaces each module with one that forwards to `cdktf-mesos`. Shell scripts and data keep their paths too. */
export function forwardModules(folder: string): void {
  for (const file of filesIn(folder, /\.[jt]s$/)) {
    const place = path.join(folder, file);
    fs.writeFileSync(place, forwarder(file, fs.readFileSync(place, "utf8")));
  }
}

/**
 * Makes a copy of `tools/` import the library's values by its package's name. The `upgrade` of 0.4.0 installs this folder of the new version
 * as `cdktf-mesos-tools`, where no relative path leads to `lib/`.
 */
export function importLibraryByName(folder: string): void {
  for (const file of filesIn(folder, /\.ts$/)) {
    const imports = new RegExp(
      `^((?:im|ex)port [{*][^"]* from ")(?:\\.\\./){${file.split("/").length}}lib/`,
      "gm",
    );
    const source = fs.readFileSync(path.join(folder, file), "utf8");
    const changed = source.replace(imports, "$1cdktf-mesos/lib/");
    if (changed !== source) fs.writeFileSync(path.join(folder, file), changed);
  }
}

function forwarder(file: string, source: string): string {
  const target = JSON.stringify(`${TOOLS}/${file.replace(/\.ts$/, "")}`);
  // The star brings the types. An ES module finds only the values that are named.
  if (file.endsWith(".ts"))
    return `export * from ${target};\nexport { ${exportedValues(source).join(", ")} } from ${target};\n`;
  if (!file.startsWith("bin/")) return `module.exports = require(${target});\n`;
  return `#!/usr/bin/env node
try {
  require.resolve(${target});
} catch {
  console.error(${JSON.stringify(MISSING)});
  process.exit(2);
}
require(${target});
`;
}

/** The names of the values that a module exports. */
export function exportedValues(source: string): string[] {
  const declared = source.matchAll(
    /^export (?:async |abstract )?(?:function\*?|const|let|class|enum) (\w+)/gm,
  );
  const listed = source.matchAll(/^export (?:const )?[{[]([^}\]]*)/gm);
  const names = [...declared, ...listed]
    .flatMap(([, list = ""]) => list.split(","))
    .filter((entry) => !/^\s*type /.test(entry))
    .flatMap((entry) => /\w+$/.exec(entry.trim()) ?? []);
  return [...new Set(names)];
}

function filesIn(folder: string, pattern: RegExp): string[] {
  return fs.readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((file) => pattern.test(file));
}
