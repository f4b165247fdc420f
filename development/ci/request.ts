/** The arguments of `.ci/run`, and its help. */
import { parseArgs } from "node:util";
import { RECORD } from "./record";
import { LAST_RUN } from "./run-step";
import type { Stage } from "./stage";

export interface Request {
  readonly names: readonly string[];
  readonly help?: boolean;
  readonly status?: boolean;
  readonly record?: boolean;
}

const FLAG = { type: "boolean" } as const;
const OPTIONS = { help: FLAG, status: FLAG, record: FLAG } as const;

/** @throws Error if an option is unknown, or does not go with another */
export function parseRequest(args: readonly string[]): Request {
  const unknown = args.find((arg) => /^--./.test(arg) && !(arg.slice(2).replace(/=.*/, "") in OPTIONS));
  if (unknown !== undefined) throw new Error(`there is no option ${unknown}; see .ci/run --help`);
  const { values, positionals } = parseArgs({ args: [...args], allowPositionals: true, options: OPTIONS });
  if (values.status && (values.record || positionals.length > 0))
    throw new Error("--status runs nothing, so omit --record and names of stages");
  return { ...values, names: positionals };
}

export function helpFor(stages: readonly Stage[]): string {
  const list = stages.flatMap(({ name, tier, proves, steps }, index) => [
    ...(tier === stages[index - 1]?.tier ? [] : [`\n${tier}:`]),
    `  ${name.padEnd(14)}${proves}`,
    ...(steps.length > 1 ? [`${" ".repeat(16)}steps: ${steps.map((step) => step.name).join(", ")}`] : []),
  ]);
  return `usage: .ci/run [--record] [NAME…] | --status

Without arguments, it runs the gate. The logs and Jest's results are in ${LAST_RUN}.
The last line also counts the check clean, which fails if the run has changed the work tree.

  NAME…     run these stages or steps
  --record  write the row of each whole stage to ${RECORD}; needs a clean tree
  --status  print the last recorded result of each stage
${list.join("\n")}

environment:
  CI_CORES           the cores that steps may reserve (default: all)
  CI_STAGES_AT_ONCE  the most stages that run at once
  CI_FILES_AT_ONCE   the most test files that a step runs at once, outside the stage test
  CI_SEARCH_MINUTES  the budget of search (default: 10, at most 30)
  LAB_PROGRAMS       the folder with the real programs, for real-mesos, routes, volumes, jobs and upgrades
  LAB_SYSTEM         the system that they are built for

exit codes:
  0  all passed
  1  something failed
  2  a wrong argument or setting
  128 + N  ended by signal N`;
}
