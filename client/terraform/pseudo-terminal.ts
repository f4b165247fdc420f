import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** Package that cdktf-cli uses to start Terraform. It has binaries for Node up to 22. */
const MODULE = "@cdktf/node-pty-prebuilt-multiarch";

/** Command that replaces it with a build for every version of Node. A project with a lock file needs both entries. */
const FIX = `npm pkg set {devDependencies,overrides}.${MODULE}=npm:@lydell/node-pty@1.1.0 && npm install`;

/**
 * Makes sure that cdktf-cli can start Terraform on this version of Node. If it cannot, it crashes after the synth.
 *
 * @param cli folder of cdktf-cli
 * @throws Error with the command that fixes it
 */
export function requirePseudoTerminal(cli: string): void {
  const { dependencies = {} } = JSON.parse(readFileSync(join(cli, "package.json"), "utf8")) as {
    dependencies?: Record<string, string>;
  };
  if (!("@cdktf/cli-core" in dependencies)) return;
  // in a separate process, because a failure prints messages, and a native module stays loaded
  const load = `require("node:module").createRequire(process.argv[1])(${JSON.stringify(MODULE)})`;
  const { status } = spawnSync(process.execPath, ["--eval", load, join(cli, "bundle/bin/cdktf.js")]);
  if (status === 0) return;
  throw new Error(
    `cdktf-cli cannot start Terraform on Node ${process.versions.node}, for which it has no binary; ` +
      `run this in your project (bash): ${FIX}`,
  );
}
