/** Explains a failure of Terraform: its causes, and the commands to try next. */
import * as path from "node:path";
import { program } from "commander";
import { allLocalProvisionersOf, clusterSummaries } from "../../../client/stacks/template";
import { hasStack, readStack, stackFolder, stackNames } from "../../../client/stacks/stack-files";
import { COMMAND } from "../../../client/terminal/print";
import { naturalOrder, printable } from "../../../client/terminal/text";
import { shellWord } from "../../../lib/contracts/shell-word";
import { type Diagnostic, diagnosticsIn, isCondition } from "../../../client/terraform/diagnostics";
import { TerraformFailure } from "../../../client/terraform/run-terraform";
import { Roles } from "../progress/roles";
import type { VariableOptions } from "../../../client/terraform/variables";
import { knownCause } from "./known-causes";
import { lossAdvice } from "./lost-hosts";
import type { Cause, FailedCommand } from "./cause";
import { scriptCause, scriptOutputs } from "./script-cause";
import { ERROR_CODES, INSTEAD } from "../../../lib/contracts/condition-marks";

/** Number of failed scripts whose output is shown. The others get one line each. */
const DETAILED = 5;

/** The command line that has failed, and its project. */
export interface Invocation {
  readonly project: string;
  /** The names of stacks on the command line. */
  readonly names: readonly string[];
  readonly options: VariableOptions & {
    readonly verbose?: boolean;
    readonly pull?: boolean;
    readonly repair?: boolean;
    readonly start?: boolean;
    readonly promotion?: { readonly from: string };
    /** More flags of the command, as the user would type them. */
    readonly flags?: readonly string[];
  };
}

/** The current command, or another, with these names and options, for the user to run. */
export function commandLine(
  names: readonly string[],
  options: Invocation["options"],
  command = program.args[0] ?? "deploy",
): string {
  return [
    ...["npx", COMMAND, command, ...names.map(shellWord), ...(options.flags ?? [])],
    ...(["pull", "repair"] as const).flatMap((flag) => (options[flag] ? `--${flag}` : [])),
    ...(options.start === false ? ["--no-start"] : []),
    ...(options.promotion ? ["--from", options.promotion.from] : []),
    // a value may be a secret
    ...(options.var ?? []).map((text) => `--var ${text.split("=")[0]}=…`),
    ...(options.varFile ?? []).map((file) => `--var-file ${shellWord(file)}`),
  ].join(" ");
}

/** Replaces a failure of Terraform with an error that explains it. Any other error stays as it is. */
export function explained(error: unknown, { project, names, options }: Invocation): unknown {
  if (!(error instanceof TerraformFailure)) return error;
  const failed = failedCommand(project, error, commandLine(names, options));
  const text = explain(error, { ...failed, command: program.args[0] ?? "deploy", options });
  // the progress has shown the errors of an apply
  const own = options.verbose && error.command !== "apply" ? `${error.message}\n\n` : "";
  return new Error(`${own}${text}`, { cause: error });
}

/** The same for any other command that runs Terraform. Its arguments are not repeated, because one may be a secret. */
export function explainedIn(project: string, error: unknown): unknown {
  if (!(error instanceof TerraformFailure)) return error;
  return new Error(explain(error, failedCommand(project, error, "the same command again")), { cause: error });
}

function failedCommand(project: string, { stackName }: TerraformFailure, again: string): FailedCommand {
  const templates = stackNames(project).map((name) => readStack(stackFolder(project, name)));
  const clusters = templates.flatMap(clusterSummaries).map(([, { name }]) => name);
  const folder = stackFolder(project, stackName);
  return {
    again,
    folder: path.relative(project, folder),
    template: hasStack(folder) ? readStack(folder) : {},
    hasSeveralClusters: new Set(clusters).size > 1,
  };
}

/** The text with which a failed command ends. It has every error of Terraform, also those that it does not recognize. */
export function explain(failure: TerraformFailure, failed: FailedCommand): string {
  const { stackName, command, run } = failure;
  const roles = new Roles(failed.template);
  const outputs = scriptOutputs(run.output);
  // The error of a script repeats its output, in which a line may look like the heading of another error.
  const printed = new Set([...outputs.values()].flatMap(({ lines }) => lines));
  const errors = diagnosticsIn(run.errors, (line) => printed.has(line)).filter(({ isError }) => isError);
  const causes = grouped(
    errors.map(
      (error) =>
        knownCause(error, failed) ?? scriptCause(error, outputs, roles, failed) ?? otherCause(error, roles),
    ),
  );
  const provisioners = failed.command === "deploy" ? allLocalProvisionersOf(failed.template) : [];
  if (provisioners.some(({ name }) => name === "clean-host")) {
    const { var: values, varFile } = failed.options ?? {};
    causes.push(...lossAdvice(failure, causes, commandLine([], { var: values, varFile }, "recover")));
  }
  const brief = new Set(causes.filter(({ isScript }) => isScript).slice(DETAILED));
  const shown = causes.filter((cause) => !brief.has(cause));
  const next = new Set([...shown.flatMap((cause) => cause.next ?? []), failed.again]);
  const parts = [
    [
      command === "apply"
        ? `the stack ${stackName} has failed`
        : `terraform ${command} has failed in the stack ${stackName}`,
    ],
    ...shown.map((cause) => [headline(cause), ...(cause.details ?? []).map((line) => `  ${line}`)]),
    [...brief].map(headline),
    errors.length > 0
      ? []
      : [
          `Terraform ended with exit code ${run.code} and no message; it may have been killed`,
          ...run.output.slice(-5),
        ],
    ["Next:", ...[...(causes.find(({ only }) => only)?.only ?? next)].map((line) => `  ${line}`)],
  ];
  return parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map(printable).join("\n"))
    .join("\n\n");
}

/** An error of a condition, of a provider, or any other. */
function otherCause(error: Diagnostic, roles: Roles): Cause {
  const { summary, address, place, values, detail } = error;
  if (isCondition(error)) {
    const [text = summary, ...details] = detail.filter(
      (line) =>
        !line.startsWith("This was checked by the validation rule") &&
        !Object.values(ERROR_CODES).includes(line),
    );
    const variable = summary.endsWith("variable") ? /^var\.([\w-]+)/.exec(values[0] ?? "")?.[1] : undefined;
    const instead = details
      .map((line) => line.trim())
      .filter((line) => Object.values(INSTEAD).includes(line));
    return {
      only: instead.length > 0 ? instead.map((line, index) => (index > 0 ? `or: ${line}` : line)) : undefined,
      text: variable === undefined || text.includes(variable) ? text : `${variable}: ${text}`,
      details,
    };
  }
  if (summary === "") return { text: detail[0] ?? "", details: detail.slice(1) };
  const details = [...detail, ...values];
  if (address !== undefined)
    return { names: [roles.of(address)?.name ?? roles.pathOf(address)], text: summary, details };
  return { text: summary, details: place === undefined ? details : [...details, `in ${place}`] };
}

/** Joins equal causes, such as those of many agents. */
function grouped(causes: readonly Cause[]): Cause[] {
  const groups = new Map<string, Cause>();
  for (const cause of causes) {
    const key = JSON.stringify([cause.text, cause.details]);
    const first = groups.get(key);
    groups.set(
      key,
      first === undefined ? cause : { ...first, names: [...(first.names ?? []), ...(cause.names ?? [])] },
    );
  }
  return [...groups.values()];
}

function headline({ names = [], text }: Cause): string {
  const sorted = [...new Set(names)].sort(naturalOrder);
  return names.length === 0 ? text : `${sorted.join(", ")}: ${text}`;
}
