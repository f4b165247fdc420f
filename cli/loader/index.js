/** Lets Node load the TypeScript of the commands. Their compiled code is cached by a hash of each source, so it is never stale. */
"use strict";
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const { Module } = require("node:module");
const { join, relative } = require("node:path");

const ROOT = join(__dirname, "../..");
const PACKAGES = join(require.resolve("tsx/package.json"), "../..");
const SOURCES = ["cached-modules.ts", "code-cache.ts"].map((name) => fs.realpathSync(join(__dirname, name)));

/** The cache is TypeScript too, so its compiled code has a file of its own. Returns its exports, unless it can save nothing here. */
function loadCache() {
  // First, or each start with read-only packages would compile the cache in vain.
  fs.accessSync(PACKAGES, fs.constants.W_OK);
  const hash = SOURCES.reduce((sum, file) => sum.update(fs.readFileSync(file)), createHash("sha256"));
  const file = join(PACKAGES, ".cache/cdktf-mesos-loader", hash.digest("hex"));
  const isSaved = fs.existsSync(file);
  const code = isSaved ? fs.readFileSync(file, "utf8") : compileCache();
  const module = new Module(SOURCES[0]);
  module._compile(code, SOURCES[0], "commonjs");
  if (!module.exports.canCacheIn(PACKAGES)) return undefined;
  if (!isSaved) module.exports.replaceFile(file, code);
  // In a clone, the library imports the same file.
  require.cache[SOURCES[0]] = Object.assign(module, { loaded: true });
  return module.exports;
}

function compileCache() {
  const contents = SOURCES.map((file) => `export * from ${JSON.stringify(file)};`).join("");
  const options = { bundle: true, platform: "node", write: false, logLevel: "silent" };
  return require("esbuild").buildSync({ ...options, stdin: { contents, resolveDir: __dirname } })
    .outputFiles[0].text;
}

let cache;
try {
  cache = loadCache();
} catch {
  // The packages are read-only, or this is a clone from Windows, which lacks the links to the sources. It must start, to report that.
}
// tsx takes as long to start as the rest of a command, but it has a cache in the temporary folder.
if (cache === undefined) require("tsx/cjs");
else {
  // A file that the cache declines must fail, and not load as an empty one.
  Module._extensions[".ts"] = Module._extensions[".js"];
  cache.cacheModules(PACKAGES, "cdktf-mesos-commands", (file) =>
    file.endsWith(".ts") ? relative(ROOT, file) : undefined,
  );
}
