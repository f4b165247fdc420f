import * as fs from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { commandsBelow } from "../../../development/package/documented";
import { readPage } from "../../../development/package/project";
import type { Inspection } from "../../../lib/compose/inspection";
import { command } from "../../../cli/commands/new";
import type { ClusterPlan } from "../../../cli/new-project/cluster-plan";
import type { SourceOptions } from "../../../cli/new-project/compose-source";
import { planCluster } from "../../../cli/new-project/plan-cluster";
import type { Surroundings } from "../../../cli/new-project/surroundings";
import { writeTemplate } from "../../../cli/new-project/template-files";
import { inspect } from "../../compose/application";
import { writeProject } from "../../compose/projects";
import { linkModules } from "../../simulation/rehearsal/small-project";

/** No terminal, and no host answers. The public address is 198.51.100.4. */
export const AROUND: Surroundings = {
  env: {},
  print: () => undefined,
  run: async (program) => ({ stdout: program === "curl" ? "198.51.100.4\n" : "", stderr: "" }),
};

/** The cluster that `new` plans with these options. */
export async function planFor(
  args: readonly string[],
  inspection?: Inspection,
  around: Partial<Surroundings> = {},
): Promise<ClusterPlan> {
  return planCluster(optionsOf(args), inspection, { ...AROUND, ...around });
}

/** The options of `new`, as it parses them. */
export function optionsOf(args: readonly string[]): SourceOptions {
  const parser = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  for (const option of command.options) parser.addOption(option);
  return parser.parse(args, { from: "user" }).opts();
}

/** Its `main.ts`. */
export async function programFor(...[args, inspection, around]: Parameters<typeof planFor>): Promise<string> {
  const folder = writeProject({});
  writeTemplate(folder, await planFor(args, inspection, around), inspection && { files: ["."], inspection });
  return fs.readFileSync(join(folder, "main.ts"), "utf8");
}

/**
 * Writes the project for the README's Compose file, with this repository's packages.
 *
 * @param heading of the section with the options of `new`, in the README or on the first page of the manual
 */
export async function writeReadmeBlog(heading: string, folder: string): Promise<ClusterPlan> {
  const readme = readPage("README.md") + readPage("docs/start/1-one-server.md");
  const [, yaml = ""] = /^```yaml\n([^]*?)^```$/m.exec(readme) ?? [];
  const [, options = ""] = /^npx cdktf-mesos new \S+ (.*)$/m.exec(commandsBelow(heading, readme)) ?? [];
  const files = { "compose.yaml": yaml, ".env": "DB_PASSWORD=password-of-the-test\n" };
  const inspection = inspect(yaml, files);
  const plan = await planFor([...options.split(" "), "--key", join(folder, "key")], inspection);
  writeTemplate(folder, plan, { files: [writeProject(files)], inspection });
  linkModules(join(folder, "node_modules"));
  return plan;
}
