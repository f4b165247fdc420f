/**
 * Loads this library, cdktf and its providers without tsx, and from a cache of compiled code. They are plain CommonJS, or plain
 * TypeScript in a clone. tsx still loads all other files. A program must load this file before them: see `preload.ts`.
 */
import { statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, sep } from "node:path";
import { cacheModules } from "./cached-modules";

const LIBRARY = `${dirname(__dirname)}${sep}`;
const PACKAGE = /(?<=[\\/]node_modules[\\/])(?:@cdktf[\\/]provider-|cdktf[\\/]|constructs[\\/]).*/;
/** Only our own copy, because another version may be an ES module. */
const YAML = join(LIBRARY, "../node_modules/yaml/dist/");

const ownRequire = createRequire(__filename);
const cdktf = join(ownRequire.resolve("cdktf"), "../..");

// A project may install cdktn under the name cdktf. Its code still changes, so it is loaded in the usual way.
const manifest = join(cdktf, "package.json");
if (
  statSync(manifest, { throwIfNoEntry: false }) &&
  (ownRequire(manifest) as { name: string }).name === "cdktf"
)
  cacheModules(dirname(cdktf), "cdktf-mesos-code", moduleName);

function moduleName(file: string): string | undefined {
  if (file.startsWith(YAML)) return `yaml/${file.slice(YAML.length)}`;
  return file.startsWith(LIBRARY) ? file.slice(LIBRARY.length) : PACKAGE.exec(file)?.[0];
}
