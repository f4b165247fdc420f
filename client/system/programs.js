// @ts-check
// JavaScript, because `npm start` and `npm test` run it before any package is installed.
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");

/** The commands that install packages on Debian and Ubuntu, Fedora, and Arch Linux, by the program that they run. */
const INSTALLERS = {
  "apt-get": ["apt-get update", "apt-get install -y"],
  dnf: ["dnf install -y"],
  pacman: ["pacman -S --needed"],
};

/**
 * The package that contains a program, for each installer in that order. Programs that are not listed are named like their package.
 *
 * @type {Readonly<Record<string, readonly string[]>>}
 */
const PACKAGES = {
  ssh: ["openssh-client", "openssh-clients", "openssh"],
  ip: ["iproute2", "iproute", "iproute2"],
  flock: ["util-linux", "util-linux", "util-linux"],
  nsenter: ["util-linux", "util-linux", "util-linux"],
  unshare: ["util-linux", "util-linux", "util-linux"],
  python3: ["python3", "python3", "python"],
  pip: ["python3-pip", "python3-pip", "python-pip"],
};

/** Programs that every rehearsal runs. */
const FOR_REHEARSALS = ["bash", "curl", "jq", "ssh", "openssl", "ip", "flock", "nsenter", "unshare"];

/** Programs that `bin/private-programs` can fetch. */
const FETCHED = ["jq", "ip", "pip"];

/**
 * Makes sure that the programs of a rehearsal are on `PATH`, and those that download Terraform if it is missing. On Debian and
 * Ubuntu, it fetches private copies of jq, ip and pip if nothing else is missing.
 *
 * @param {readonly string[]} [others] programs that are needed too
 * @returns {void}
 * @throws Error that names all missing programs, and the command that installs them
 */
function provideSystemPrograms(others = []) {
  const needed = new Set([...FOR_REHEARSALS, ...others, ...(needsTerraform() ? ["python3", "pip"] : [])]);
  usePrivatePrograms();
  const missing = [...needed].filter((name) => !isInstalled(name));
  if (missing.length === 0) return;
  if (!missing.every((name) => FETCHED.includes(name)) || !isOnPath("apt-get") || !fetchPrograms(missing)) {
    throw new Error(missingProgramsMessage(missing));
  }
  usePrivatePrograms();
}

/**
 * Puts the private copies that were fetched earlier at the end of `PATH`.
 *
 * @returns {void}
 */
function usePrivatePrograms() {
  const folder = privateProgramsFolder();
  if (folder === undefined || pathFolders().includes(folder)) return;
  process.env.PATH = [...pathFolders(), folder].join(path.delimiter);
}

/** @returns {string | undefined} the folder for `PATH` with the private copies; undefined if there are none */
function privateProgramsFolder() {
  const folder = path.join(cacheFolder(), "programs/bin");
  return fs.existsSync(folder) && fs.readdirSync(folder).length > 0 ? folder : undefined;
}

/**
 * Gives a simulated machine the private copies, because it sees only the host's `/usr`.
 *
 * @param {string} local the folder that the machine has as `/usr/local`
 * @returns {void}
 */
function copyPrivatePrograms(local) {
  const folder = privateProgramsFolder();
  if (folder === undefined) return;
  const names = fs.readdirSync(folder).filter((name) => !fs.existsSync(path.join("/usr/bin", name)));
  if (names.length === 0) return;
  const files = "lib/private-programs";
  fs.cpSync(path.join(folder, "../files"), path.join(local, files), {
    recursive: true,
    verbatimSymlinks: true,
  });
  for (const name of names) {
    const script = fs.readFileSync(path.join(folder, name), "utf8");
    const moved = script.replace(/^files=.*$/m, `files=/usr/local/${files}`);
    fs.writeFileSync(path.join(local, "bin", name), moved, { mode: 0o755 });
  }
}

/**
 * @param {string} name of a program
 * @returns {boolean} whether it is on `PATH`
 */
function isOnPath(name) {
  return pathFolders().some((folder) => isProgram(path.join(folder, name)));
}

/**
 * @param {string} file
 * @returns {boolean} whether it exists, and is not our wrapper for `terraform` and `tofu`
 */
function isProgram(file) {
  if (!fs.existsSync(file)) return false;
  const real = fs.realpathSync(file);
  // npm links to the wrapper, and pnpm writes a script that runs it.
  const isScript = /\/\.bin\/(?:terraform|tofu)$/.test(real);
  return !/\/safe-(?:terraform|tofu)(?:"|$)/.test(isScript ? fs.readFileSync(real, "latin1") : real);
}

/** @returns {string[]} the folders of `PATH` */
function pathFolders() {
  return (process.env.PATH ?? "").split(path.delimiter).filter((folder) => folder !== "");
}

/** @returns {string} */
function cacheFolder() {
  return path.join(process.env.XDG_CACHE_HOME || path.join(os.homedir(), ".cache"), "cdktf-mesos");
}

/** @returns {boolean} whether a private copy of Terraform has yet to be downloaded */
function needsTerraform() {
  if (process.env.TERRAFORM_BINARY_NAME || isOnPath("terraform")) return false;
  const copies = path.join(cacheFolder(), "terraform");
  return !fs.existsSync(copies) || !fs.readdirSync(copies).some((name) => /^\d/.test(name));
}

/** @param {string} name */
function isInstalled(name) {
  return (
    isOnPath(name) ||
    (name === "pip" && spawnSync("python3", ["-c", "import pip"], { env: process.env }).status === 0)
  );
}

/**
 * @param {readonly string[]} names
 * @returns {boolean} whether it succeeded; if not, the reason has been printed
 */
function fetchPrograms(names) {
  const folder = path.join(cacheFolder(), "programs");
  process.stderr.write(`not installed: ${names.join(", ")}; downloading private copies to ${folder}\n`);
  const script = path.join(__dirname, "bin/private-programs");
  return (
    spawnSync("bash", [script, folder, ...names], { env: process.env, stdio: ["ignore", 2, 2] }).status === 0
  );
}

/** @param {readonly string[]} missing */
function missingProgramsMessage(missing) {
  const installers = Object.entries(INSTALLERS);
  const found = installers.findIndex(([program]) => isOnPath(program));
  const packages = [...new Set(missing.map((name) => PACKAGES[name]?.[Math.max(found, 0)] ?? name))].join(
    " ",
  );
  const [problem, them] = missing.length === 1 ? ["this program is", "it"] : ["these programs are", "them"];
  const sudo = process.getuid?.() === 0 ? "" : "sudo ";
  const commands = installers[found]?.[1].map((command) => sudo + command).join(" && ");
  const fix =
    commands === undefined
      ? `install ${them} with your package manager; Debian calls the packages: ${packages}`
      : `install ${them} with:\n\n  ${commands} ${packages}\n`;
  return `${problem} missing: ${missing.join(", ")}; ${fix}`;
}

module.exports = {
  cacheFolder,
  copyPrivatePrograms,
  isOnPath,
  isProgram,
  pathFolders,
  privateProgramsFolder,
  provideSystemPrograms,
  usePrivatePrograms,
};
