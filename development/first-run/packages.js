// @ts-check
const { spawn } = require("node:child_process");
const { once } = require("node:events");
const fs = require("node:fs");
const path = require("node:path");

/** @typedef {Readonly<Record<string, { version?: string, integrity?: string, optional?: boolean, resolved?: string }>>} Packages */

/** The workspace that only an installation from git uses. */
const COMPILERS = "development/package/compilers";

/**
 * Installs the packages of a clone, unless they are those of its lock file already.
 *
 * @param {string} clone
 * @returns {Promise<void>}
 * @throws Error if npm fails; its reason has been printed
 */
async function providePackages(clone) {
  // npm writes this file last, so an interrupted installation has none
  const installed = readPackages(path.join(clone, "node_modules/.package-lock.json"));
  const locked = readPackages(path.join(clone, "package-lock.json"));
  if (installed !== undefined && locked !== undefined && agree(installed, locked)) return;
  const reason = installed === undefined ? "" : " again, because package-lock.json has changed";
  process.stderr.write(`installing the packages${reason} (npm ci, about a minute)\n`);
  // NODE_ENV=production would leave out all that is needed here. No package needs its install script.
  const options = ["--include=dev", "--no-audit", "--no-fund", "--loglevel=error", "--ignore-scripts"];
  // After a signal, npm would go on unpacking and then roll back, which breaks the next installation.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) {
    process.once(signal, () => {
      npm.kill("SIGKILL");
      process.kill(process.pid, signal);
    });
  }
  const npm = spawn("npm", ["ci", ...options], { cwd: clone, stdio: ["ignore", 2, 2] });
  const [status] = await once(npm, "exit");
  if (status !== 0) {
    throw new Error("npm ci could not install the packages; fix the error above, and try again");
  }
}

/**
 * Whether the installed packages are the locked ones. Optional ones may be missing: most are for other systems.
 *
 * @param {Packages} installed
 * @param {Packages} locked
 */
function agree(installed, locked) {
  const places = Object.keys({ ...installed, ...locked }).filter((place) => place.includes("node_modules/"));
  return places.every((place) => {
    const [is, should] = [installed[place], locked[place]];
    if (is === undefined || should === undefined)
      return should?.optional === true || should?.resolved === COMPILERS;
    return is.version === should.version && is.integrity === should.integrity;
  });
}

/**
 * @param {string} file a lock file of npm
 * @returns {Packages | undefined} undefined if it cannot be read
 */
function readPackages(file) {
  try {
    return JSON.parse(fs.readFileSync(file, "utf8")).packages;
  } catch {
    return undefined;
  }
}

module.exports = { providePackages };
