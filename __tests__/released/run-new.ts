/** `run-new.ts CHECKOUT OPTIONS…` writes a project with the `new` of a checkout, for each JSON list of a folder and options. */
import { mkdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Command } from "commander";

const [checkout = "", ...calls] = process.argv.slice(2);
const load = createRequire(join(checkout, "cli/"));

/** No terminal, no key, and no host answers. */
const AROUND = { env: {}, print: () => undefined, run: async () => ({ stdout: "", stderr: "" }) };

/** The steps of `new` before it installs packages. */
async function write([folder = "", ...args]: readonly string[]): Promise<void> {
  const parser = new Command();
  for (const option of load("./commands/new").command.options) parser.addOption(option);
  const options = parser.parse(args, { from: "user" }).opts();
  const { composeSource } = load("./new-project/compose-source");
  const source = options.compose && (await composeSource(options.compose, folder, options, AROUND));
  const plan = await load("./new-project/plan-cluster").planCluster(options, source?.inspection, AROUND);
  mkdirSync(folder);
  load("./new-project/template-files").writeTemplate(folder, plan, source);
}

void (async () => {
  for (const call of calls) await write(JSON.parse(call) as string[]);
})();
