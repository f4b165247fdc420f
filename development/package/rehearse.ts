import { command } from "./command";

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
