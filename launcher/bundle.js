// @ts-check
// Builds the launcher into one file: `node launcher/bundle.js FOLDER` writes FOLDER/launcher.js. JavaScript, because every program
// that synthesizes a cluster from a clone loads it.
const { spawnSync } = require("node:child_process");
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const { tmpdir } = require("node:os");
const { dirname, join, resolve } = require("node:path");

const REPOSITORY = join(__dirname, "..");
const SCRIPTS = "lib/mesos/launcher";
/** Everything that the uploaded folder is made from. */
const SHARED = [
  "task-definitions/definition-format",
  "task-definitions/policy-advice",
  "task-definitions/policy-format",
  "node/ports",
].map((file) => `lib/mesos/${file}.ts`);
const SOURCES = ["launcher", SCRIPTS, ...SHARED, "tsconfig.json"];
const ESBUILD_MANIFEST = require.resolve("esbuild/package.json");
const KEEP_MS = 24 * 3600 * 1000;

/**
 * The folder that a deploy uploads: the scripts and the bundle. It is built once for each state of the sources.
 *
 * @returns {string}
 */
function builtFolder() {
  const cache = cacheFolder();
  const hash = sourcesHash();
  const folder = join(cache, hash);
  if (fs.existsSync(folder)) return folder;
  removeOld(cache);
  const draft = fs.mkdtempSync(`${folder}-`);
  try {
    fs.cpSync(join(REPOSITORY, SCRIPTS), draft, { recursive: true });
    // In a process of its own, because esbuild leaves a thread and a child behind.
    const { status, stderr } = spawnSync(process.execPath, [__filename, draft], { encoding: "utf8" });
    if (status !== 0) throw new Error(`the launcher cannot be built: ${stderr.trim()}`);
    // A file that was saved meanwhile must not be cached under the earlier hash.
    if (sourcesHash() === hash) fs.renameSync(draft, folder);
  } catch (error) {
    // Another process may have been quicker.
    if (!fs.existsSync(folder)) throw error;
  } finally {
    fs.rmSync(draft, { recursive: true, force: true });
  }
  return builtFolder();
}

/** @type {string | undefined} */
let privateCache;

/** The usual place for caches, or a folder for this process alone if the clone is read-only. */
function cacheFolder() {
  const shared = join(dirname(ESBUILD_MANIFEST), "../.cache/cdktf-mesos-launcher");
  try {
    fs.mkdirSync(shared, { recursive: true });
    fs.accessSync(shared, fs.constants.W_OK);
    return shared;
  } catch {
    if (privateCache !== undefined) return privateCache;
    const folder = fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-launcher-"));
    process.once("exit", () => fs.rmSync(folder, { recursive: true, force: true }));
    return (privateCache = folder);
  }
}

/** @param {string} cache */
function removeOld(cache) {
  for (const folder of fs.readdirSync(cache).map((name) => join(cache, name))) {
    const builtAt = fs.statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (builtAt < Date.now() - KEEP_MS) fs.rmSync(folder, { recursive: true, force: true });
  }
}

function sourcesHash() {
  const hash = createHash("sha256").update(fs.readFileSync(ESBUILD_MANIFEST));
  for (const file of SOURCES.flatMap(filesOf))
    hash.update(`\0${file}\0`).update(fs.readFileSync(join(REPOSITORY, file)));
  return hash.digest("hex").slice(0, 32);
}

/**
 * @param {string} path of a file or a folder, from the repository
 * @returns {string[]}
 */
function filesOf(path) {
  if (!fs.statSync(join(REPOSITORY, path)).isDirectory()) return [path];
  // Editors leave hidden files, some of them links to nothing.
  const names = fs
    .readdirSync(join(REPOSITORY, path))
    .filter((name) => !name.startsWith("."))
    .sort();
  return names.flatMap((name) => filesOf(`${path}/${name}`));
}

/** @param {string} folder */
function bundle(folder) {
  const { metafile } = require("esbuild").buildSync({
    absWorkingDir: REPOSITORY,
    entryPoints: ["launcher/main.ts"],
    outfile: resolve(folder, "launcher.js"),
    bundle: true,
    platform: "node",
    // Ubuntu 22.04 has this version.
    target: "node12.22",
    metafile: true,
    logLevel: "silent",
  });
  const known = new Set(SOURCES.flatMap(filesOf));
  const others = Object.keys(metafile.inputs).filter((file) => !known.has(file));
  if (others.length > 0)
    throw new Error(`the launcher must import only from ${SOURCES.join(", ")}, got ${others.join(", ")}`);
}

module.exports = { builtFolder };

if (require.main === module) {
  try {
    bundle(process.argv[2] ?? ".");
  } catch (error) {
    process.stderr.write(`${/** @type {Error} */ (error).message}\n`);
    process.exitCode = 1;
  }
}
