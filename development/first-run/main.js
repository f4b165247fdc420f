// @ts-check
// Prepares a clone for `npm start` and `npm test`: main.js [--namespaces] [PROGRAM…], with the programs that are needed besides those of
// a rehearsal. JavaScript, because it runs before any package is installed.
const { requireNamespaces } = require("../../client/system/namespaces");
const { provideSystemPrograms } = require("../../client/system/programs");
const { providePackages } = require("./packages");

/** @returns {void} */
function requireSupportedSystem() {
  if (parseInt(process.versions.node, 10) < 26) {
    throw new Error(`this needs Node 26 or newer, got ${process.versions.node}; see docs/install.md`);
  }
  if (process.platform !== "linux") {
    throw new Error(
      `this needs Linux, got ${process.platform}; run it in WSL 2 or in a Linux virtual machine`,
    );
  }
}

/** @returns {Promise<void>} */
async function main() {
  requireSupportedSystem();
  const args = process.argv.slice(2);
  if (args.includes("--namespaces")) requireNamespaces();
  provideSystemPrograms(args.filter((arg) => arg !== "--namespaces"));
  // npm runs its scripts in the folder of package.json
  await providePackages(process.cwd());
}

main().catch((/** @type {Error} */ error) => {
  process.stderr.write(`cdktf-mesos: ${error.message}\n`);
  process.exitCode = 1;
});
