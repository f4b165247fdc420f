import { readFileSync } from "node:fs";
import { join } from "node:path";
import { command } from "./command";
import { QUIET } from "./simulated-cloud";

/**
 * Deploys and destroys stacks of a project on simulated machines, with the tools installed there.
 *
 * @param stacks their names, and options
 * @param env more environment variables
 * @throws Error with all the output when the rehearsal fails
 */
export function rehearse(
  project: string,
  stacks: readonly string[],
  env: Readonly<Record<string, string>> = {},
): void {
  const settings = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  command(project, "env", ...settings, "npx", "--no-install", "cdktf-mesos", "rehearse", ...stacks);
  process.stdout.write(`rehearse ${stacks.join(" ")}: deployed and destroyed\n`);
}

/**
 * Deploys the README's program in a project's `main.ts` with `cdktf deploy`, onto simulated machines, and destroys it.
 *
 * @throws Error with all the output when that fails, or the task does not run
 */
export function rehearseWithCdktf(project: string): void {
  const empty = readFileSync(join(project, "main.ts"), "utf8").replace(
    /^const cluster[^]*(?=^app\.synth)/m,
    "",
  );
  const output = command(project, "env", ...QUIET, join(__dirname, "bin/deploy-with-cdktf"), empty);
  if (!/^payment\b.*\brunning\b/im.test(output))
    throw new Error(`the task payment must run, got:\n${output}`);
  process.stdout.write("cdktf deploy: deployed and destroyed\n");
}
