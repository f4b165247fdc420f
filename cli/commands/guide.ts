import * as fs from "node:fs";
import { Command } from "commander";
import { numberParser } from "../command-line/parsers";
import { guideEnvironment } from "../guide/guide-environment";
import { type GuideReport, junitReport } from "../guide/guide-report";
import { GuideRun } from "../guide/guide-run";
import { type Guide, parseGuide } from "../guide/parse-guide";
import { COMMAND } from "../../client/terminal/print";
import { oncePerInterrupt, onEndSignals } from "../../client/terminal/interrupt";
import { readText } from "../../lib/contracts/text-file";

const HELP = `
A guide is a Markdown file in which comments mark the commands to run: <!-- deploy-doc-start PHASE --> and
<!-- deploy-doc-end -->, or <!-- deploy-doc-hidden PHASE … --> for commands that readers do not see. deploy-test works like
deploy-doc. The phases run in this order: pre-install, create-infrastructure, run-tests, destroy-infrastructure. Each step
keeps the variables, functions and folder of the previous one.

Steps get your AWS credentials, the variables that the guide requires, and general ones such as PATH and the proxy settings.
Name any others with --env. With --rehearse, the TF_VAR_… variables, made-up AWS keys and SHOP_URL are set for you.

Exit codes:
  0  every step passed
  1  a step failed, and everything created was destroyed; or the guide could not start
  2  something may be left: the destruction failed or was interrupted
  3  interrupted, and everything created was destroyed; only what the interrupted step was
     just creating may be left, unless its program had recorded it

Examples:
  $ npx ${COMMAND} guide docs/my-guide.md --dry-run
  $ npx ${COMMAND} guide docs/my-guide.md --rehearse
  $ npx ${COMMAND} guide docs/my-guide.md --env AWS_PROFILE --junit guide.xml`;

interface Options {
  readonly rehearse?: boolean;
  readonly dryRun?: boolean;
  readonly env: readonly string[];
  readonly stepTimeout: number;
  readonly junit?: string;
  readonly json?: string;
}

const seconds = numberParser("a whole number from 1", /^[1-9]\d{0,5}$/);

export const command: Command = new Command("guide")
  .description("Run the commands of a guide unchanged, and destroy everything they created.")
  .argument("<file>", "the guide, in Markdown")
  .option("--rehearse", "run it against a rehearsal of the project in this folder: no cloud, no cost")
  .option("--dry-run", "only print the commands")
  .option("--env <names...>", "variables to pass on, besides those that the guide requires", [])
  .option("--step-timeout <seconds>", "time limit for each step", seconds, 3600)
  .option("--junit <file>", "write a JUnit report, for a CI system")
  .option("--json <file>", "write a JSON report, for programs")
  .addHelpText("after", HELP)
  .action(runGuide);

async function runGuide(file: string, options: Options): Promise<void> {
  const guide = readGuide(file);
  if (options.dryRun) return printSteps(guide);
  const report = await play(guide, file, options);
  // only the user may read them, because steps may print secrets
  const [{ junit, json }, mode] = [options, 0o600];
  if (junit !== undefined) fs.writeFileSync(junit, junitReport(report), { mode });
  if (json !== undefined) fs.writeFileSync(json, `${JSON.stringify(report, undefined, 2)}\n`, { mode });
  process.exitCode = report.exitCode;
}

async function play(
  guide: Guide,
  file: string,
  { rehearse, env: others, stepTimeout }: Options,
): Promise<GuideReport> {
  const common = { file, write, stepTimeoutSec: stepTimeout };
  let run: GuideRun | undefined;
  let wasEarly = false;
  const stop = onEndSignals(
    oncePerInterrupt(() => (run === undefined ? (wasEarly = true) : run.interrupt())),
  );
  if (!rehearse) {
    const env = guideEnvironment(process.env, guide.requiredVariables, others);
    run = new GuideRun(guide, { ...common, env, directory: process.cwd() });
    return run.run().finally(stop);
  }
  const onStart = (started: GuideRun) => {
    run = started;
    if (wasEarly) run.interrupt();
  };
  const { rehearseGuide } = require("../guide/rehearse-guide") as typeof import("../guide/rehearse-guide");
  return rehearseGuide(guide, { ...common, source: process.cwd(), others, onStart }).finally(stop);
}

function readGuide(file: string): Guide {
  try {
    return parseGuide(readText(file));
  } catch (error) {
    throw new Error(`${file}: ${(error as Error).message}`, { cause: error });
  }
}

function printSteps({ requiredVariables, steps }: Guide): void {
  if (requiredVariables.length > 0) write(`requires ${requiredVariables.join(" ")}\n`);
  for (const { phase, title, line, hidden, commands } of steps) {
    write(`\n${phase}: ${title} (line ${line}${hidden ? ", hidden" : ""})\n`);
    const code = commands.split("\n").slice(line).join("\n");
    write(`${code.replace(/^\n+|\s+$/g, "").replace(/^(?=.)/gm, "    ")}\n`);
  }
}

function write(text: string): void {
  process.stdout.write(text);
}
