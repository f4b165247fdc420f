// @ts-check
// `node machines/bundle.js FOLDER` builds each program of machines, and the provisioners, into one file there.
// JavaScript, because every program that synthesizes a cluster from a clone loads it.
const { spawnSync } = require("node:child_process");
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const { tmpdir } = require("node:os");
const { dirname, join, relative, resolve } = require("node:path");

const REPOSITORY = join(__dirname, "..");
const SCRIPTS = "machines/scripts/launcher";
/** The entry points of the programs beside the launcher, by their names. */
const PROGRAMS = {
  agent: "machines/agent/main.ts",
  certificates: "machines/launcher/certificates/main.ts",
  reboots: "machines/launcher/reboots/main.ts",
  start: "machines/agent/start/main.ts",
  registry: "machines/agent/registry/main.ts",
};
const SOURCES = [
  ...["agent", "bundle.js", "launcher", "protocol", "runtime"].map((name) => `machines/${name}`),
  SCRIPTS,
  "lib/contracts",
  "tsconfig.json",
];
const PROVISIONER_SOURCES = [
  ...["cluster", "ssh-keys", "system", "terminal"].map((folder) => `client/${folder}`),
  "client/terraform/interrupted-terraform.ts",
  "lib/contracts",
  "machines/protocol",
  "cli/bin/provisioners.ts",
  "cli/migration",
];
/** The scripts that the provisioners run or send, each made of these files. */
const PROVISIONER_SCRIPTS = {
  "close-logins": ["client/cluster/bin/close-logins"],
  "keep-state": ["client/cluster/bin/keep-state"],
  "update-node-js": [
    ...["node", "apt", "artifacts", "download"].map(
      (name) => `machines/rootfs/common/opt/cdktf-mesos/lib/${name}.sh`,
    ),
    "client/cluster/bin/update-node-js",
  ],
  "inspect-artifacts": [
    "machines/rootfs/common/opt/cdktf-mesos/lib/identity.sh",
    "client/cluster/bin/inspect-artifacts",
  ],
  "correct-host": [
    "cli/migration/bin/prepare-removal",
    "machines/rootfs/host/opt/cdktf-mesos/bin/correct-inventory",
    "cli/migration/bin/spare-docker",
  ],
};
const ESBUILD_MANIFEST = require.resolve("esbuild/package.json");
const ON_MACHINES = { name: "the launcher", sources: SOURCES, target: "node26" };
/** `cp` must work before a cluster's upgrade, when an agent has only the Node of its system. That of Ubuntu 22.04 is the oldest. */
const IN_SESSIONS = { ...ON_MACHINES, target: "node12.22" };
/** The parts that `cli/migration/index.ts` loads only for commands. They would bring all of `cli` along. */
const ONLY_COMMANDS = ["./migrate", "./old-commands-recover"];
const PROVISIONERS = {
  name: "the provisioners",
  sources: PROVISIONER_SOURCES,
  target: "node26",
  external: ONLY_COMMANDS,
};
const KEEP_MS = 24 * 3600 * 1000;

/**
 * A folder with the bundles and the launcher's scripts. It is built once for each state of the sources.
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
  for (const file of [
    ...new Set([...SOURCES, ...PROVISIONER_SOURCES, ...Object.values(PROVISIONER_SCRIPTS).flat()]),
  ].flatMap(filesOf))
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

/**
 * @param {Record<string, string>} entryPoints
 * @param {string} outdir
 * @param {boolean} isLean whether to leave out blanks: a group that AWS scales pays for the size of its files
 * @param {{ name: string, sources: string[], target: string, external?: string[] }} kind
 */
function bundle(entryPoints, outdir, isLean, { name, sources, target, external } = ON_MACHINES) {
  const { metafile } = require("esbuild").buildSync({
    absWorkingDir: REPOSITORY,
    entryPoints,
    outdir,
    minifyWhitespace: isLean,
    // Node prints the line of an error.
    lineLimit: isLean ? 200 : 0,
    bundle: true,
    platform: "node",
    target,
    external,
    metafile: true,
    logLevel: "silent",
  });
  const known = new Set(sources.flatMap(filesOf));
  const others = Object.keys(metafile.inputs).filter((file) => !known.has(file));
  if (others.length > 0)
    throw new Error(`${name} must import only from ${sources.join(", ")}, got ${others.join(", ")}`);
}

module.exports = { builtFolder };

if (require.main === module) {
  try {
    const folder = resolve(process.argv[2] ?? "machines/bundles");
    for (const file of filesOf(SCRIPTS))
      fs.cpSync(join(REPOSITORY, file), join(folder, "launcher", relative(SCRIPTS, file)));
    bundle({ launcher: "machines/launcher/main.ts" }, join(folder, "launcher"), false);
    bundle(PROGRAMS, join(folder, "programs"), true);
    // Apart, because routers get all of that folder.
    bundle(
      {
        upload: "machines/agent/uploads/main.ts",
        copy: "machines/agent/copy/main.ts",
        "stored-data": "machines/agent/stored-data/main.ts",
        "request-log": "machines/agent/request-log/main.ts",
      },
      join(folder, "sessions"),
      true,
      IN_SESSIONS,
    );
    bundle({ backup: "machines/agent/backups/main.ts" }, join(folder, "backup"), true);
    const local = join(folder, "provisioners");
    bundle({ main: "cli/bin/provisioners.ts" }, join(local, "steps"), false, PROVISIONERS);
    // The project around the stack's folder may declare its files to be ES modules.
    fs.writeFileSync(join(local, "steps/package.json"), '{ "type": "commonjs" }\n');
    fs.mkdirSync(join(local, "bin"), { recursive: true });
    for (const [name, parts] of Object.entries(PROVISIONER_SCRIPTS))
      fs.writeFileSync(
        join(local, "bin", name),
        Buffer.concat(parts.map((part) => fs.readFileSync(join(REPOSITORY, part)))),
      );
  } catch (error) {
    process.stderr.write(`${/** @type {Error} */ (error).message}\n`);
    process.exitCode = 1;
  }
}
