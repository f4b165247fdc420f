// @ts-check
// JavaScript, because `npm start` runs it before any package is installed.
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");

const RESTRICTION = "kernel.apparmor_restrict_unprivileged_userns";

const APPARMOR_FIX = `AppArmor forbids them to users other than root, as on Ubuntu 24.04 and newer. Run this as root, or allow them until the next boot:

  sudo sysctl -w ${RESTRICTION}=0

That lifts the restriction for all programs on this computer; set it to 1 again afterwards
`;

const OTHER_FIX =
  "run as root, allow user namespaces (sysctl user.max_user_namespaces), or start the container with --privileged";

/**
 * Checks quickly, before anything is downloaded, that this user can have the namespaces of a rehearsal.
 *
 * Under AppArmor's restriction, `unshare --user` alone succeeds, but the process has no capabilities in its namespace. So this maps root
 * and asks for more namespaces, which needs them. The setting alone decides nothing, as a profile may exempt the program.
 *
 * @param {string} [settings] folder with the settings of the kernel
 * @returns {void}
 * @throws Error with the fix
 * @see https://discourse.ubuntu.com/t/spec-unprivileged-user-namespace-restrictions-via-apparmor-in-ubuntu-23-10/37626
 */
function requireNamespaces(settings) {
  const ways = [...(process.getuid?.() === 0 ? [[]] : []), ["--user", "--map-root-user"]];
  let refusal = "";
  for (const way of ways) {
    const args = [...way, "--mount", "--net", "true"];
    const { error, status, stderr } = spawnSync("unshare", args, { env: process.env, encoding: "utf8" });
    // The check of programs reports a missing one.
    if (error !== undefined || status === 0) return;
    refusal = stderr.trim();
  }
  throw new Error(
    `a rehearsal needs user namespaces, got ${JSON.stringify(refusal)}; ${namespaceFix(settings)}`,
  );
}

/**
 * @param {string} [settings] folder with the settings of the kernel
 * @returns {string} how to get namespaces on a computer that has refused them
 */
function namespaceFix(settings = "/proc/sys") {
  try {
    const isRestricted =
      fs.readFileSync(`${settings}/${RESTRICTION.replace(".", "/")}`, "utf8").trim() === "1";
    return isRestricted ? APPARMOR_FIX : OTHER_FIX;
  } catch {
    return OTHER_FIX;
  }
}

module.exports = { namespaceFix, requireNamespaces };
