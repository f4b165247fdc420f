/** The arguments of `.ci/run`, and its help. */
import { parseArgs } from "node:util";
import { RECORD } from "./record";
import { LAST_RUN } from "./run-step";
import { positiveNumber } from "./settings";
import type { Stage } from "./stage";

export interface Request {
  readonly names: readonly string[];
  readonly help?: boolean;
  readonly status?: boolean;
  readonly record?: boolean;
  readonly release?: boolean;
  readonly afresh?: boolean;
  /** In minutes. */
  readonly oldest?: number;
}

const FLAG = { type: "boolean" } as const;
const OPTIONS = {
  help: FLAG,
  status: FLAG,
  record: FLAG,
  release: FLAG,
  afresh: FLAG,
  oldest: { type: "string" },
} as const;

/** @throws Error if an option is unknown, or does not go with another */
export function parseRequest(args: readonly string[]): Request {
  const unknown = args.find((word) => /^--./.test(word) && !(word.slice(2).replace(/=.*/, "") in OPTIONS));
  if (unknown !== undefined) throw new Error(`there is no option ${unknown}; see .ci/run --help`);
  const { values, positionals } = parseArgs({ args: [...args], allowPositionals: true, options: OPTIONS });
  const names = positionals.flatMap((name) => name.split("+"));
  // With names, --release changes nothing.
  const release = values.release && names.length === 0;
  const oldest = values.oldest === undefined ? undefined : positiveNumber("--oldest", values.oldest);
  if ([names.length > 0, release, oldest, values.status].filter(Boolean).length > 1)
    throw new Error("give only one of --status, --oldest, --release and names of stages");
  if (values.status && values.record) throw new Error("--status runs nothing, so omit --record");
  if (values.afresh && !release) throw new Error("--afresh needs --release, without names of stages");
  return { ...values, names, release, oldest };
}

export function helpFor(stages: readonly Stage[]): string {
  const list = stages.flatMap(({ name, tier, proves, steps }, index) => [
    ...(tier === stages[index - 1]?.tier ? [] : [`\n${tier}:`]),
    `  ${name.padEnd(14)}${proves}`,
    ...(steps.length > 1 ? [`${" ".repeat(16)}steps: ${steps.map((step) => step.name).join(", ")}`] : []),
  ]);
  return `usage: .ci/run [--record] [NAME… | --oldest MINUTES | --release [--afresh] | --status]

Without arguments, it runs the gate. The logs and Jest's results are in ${LAST_RUN}.
The last line also counts the check clean, which fails if the run has changed the work tree.

  NAME…             run these stages or steps; earlier names work too
  --record          write the row of each whole stage to ${RECORD}; needs a clean tree
  --oldest MINUTES  run the stages outside the gate that have waited longest and fit into this time
  --release         run and record the stages that are due; with --afresh, all of them
  --status          print the record, and why a stage is due
${list.join("\n")}

environment:
  CI_CORES           the cores that steps may reserve (default: all)
  CI_STAGES_AT_ONCE  the most stages that run at once
  CI_FILES_AT_ONCE   the most test files that a step runs at once, outside the stage test
  CI_SEARCH_MINUTES  the budget of search (default: 10, at most 30)
  LAB_PROGRAMS       the folder with the real programs, for real-mesos; LAB_SYSTEM names their system

exit codes:
  0  all passed, or no stage is due
  1  something failed, or a stage is due
  2  a wrong argument or setting
  128 + N  ended by signal N`;
}
