import { FAILED_DEPENDENCY } from "../../../lib/contracts/script-lines";
import { COMMAND } from "../../terminal/command-name";
import { shellWord } from "../../terminal/shell-word";
import { SIMULATED_VARIABLE } from "../../terraform/aws-environment";
import type { Diagnostic } from "../../terraform/diagnostics";
import { applyLine } from "../../terraform/apply-line";
import type { Role, Roles } from "../progress/roles";
import { REPORT } from "../progress/script-reader";
import type { Cause, FailedCommand } from "./cause";

/** The last script of a resource. */
interface Script {
  readonly isRemoval: boolean;
  readonly lines: string[];
  /** The service for which it has waited in vain, before its own work. */
  failedDependency?: string;
}

/** Number of lines that are shown from the end of a script's output. */
const LAST_LINES = 15;

/** The last script that each resource has run, by its address. */
export function scriptOutputs(output: readonly string[]): ReadonlyMap<string, Script> {
  const scripts = new Map<string, Script>();
  for (const line of output.flatMap((text) => applyLine(text) ?? [])) {
    const script = scripts.get(line.address);
    if (line.kind === "begun") scripts.set(line.address, { isRemoval: line.action === "delete", lines: [] });
    if (line.kind === "script") script?.lines.splice(0);
    if (line.kind !== "output" || script === undefined) continue;
    if (line.text.startsWith(FAILED_DEPENDENCY))
      script.failedDependency = line.text.slice(FAILED_DEPENDENCY.length);
    else script.lines.push(line.text);
  }
  return scripts;
}

/** The cause of a failed provisioner; undefined for any other error. */
export function scriptCause(
  { summary, address, detail }: Diagnostic,
  scripts: ReadonlyMap<string, Script>,
  roles: Roles,
  { hasSeveralClusters }: FailedCommand,
): Cause | undefined {
  if (address === undefined || !summary.endsWith(" provisioner error")) return undefined;
  const { isRemoval = false, lines = [], failedDependency } = scripts.get(address) ?? {};
  const role = awaitedRole(failedDependency, lines, roles) ?? roles.of(address);
  const cluster =
    hasSeveralClusters && role?.cluster !== undefined ? ` --cluster ${shellWord(role.cluster)}` : "";
  const step = isRemoval ? role?.delete : role?.create;
  return {
    names: [
      role === undefined ? roles.pathOf(address) : `${role.kind === "image" ? "image " : ""}${role.name}`,
    ],
    ...((role?.kind === "service" && serviceCause(role.name, lines)) || {
      text: step === undefined ? "its script has failed" : `failed while ${step}`,
      details: role?.kind === "job" ? jobOutput(role.name, lines, detail) : lastOutput(lines, detail),
    }),
    next: (role === undefined || isRemoval ? [] : commandsFor(role, lines)).map(
      (command) => `npx ${COMMAND}${cluster} ${command}`,
    ),
    isScript: true,
  };
}

/** Without a verdict of the launcher, the connection has failed, which is no fault of the awaited service. */
function awaitedRole(service: string | undefined, lines: readonly string[], roles: Roles): Role | undefined {
  return service !== undefined && serviceCause(service, lines) ? roles.ofService(service) : undefined;
}

/** The launcher's verdict, with the parts of its report that explain it; undefined if the script has failed before that. */
function serviceCause(name: string, lines: readonly string[]): Pick<Cause, "text" | "details"> | undefined {
  const prefix = `wait-service: ${name}: `;
  const text = lines.find((line) => line.startsWith(prefix))?.slice(prefix.length);
  if (text === undefined) return undefined;
  const [first, last] = [REPORT.first, REPORT.last].map((pattern) =>
    lines.findIndex((line) => pattern.test(line)),
  );
  const afterwards = lines.filter((line) => line.startsWith(`${name}: `) && !line.includes("going back"));
  return {
    text,
    details: [
      ...(first === -1 ? [] : shortReport(lines.slice(first, last))),
      ...afterwards.map((line) => line.slice(name.length + 2).replace(/; see above .*/, "")),
    ],
  };
}

/** The end of a failed job's output, without its progress, and with the consequence. */
function jobOutput(name: string, lines: readonly string[], detail: readonly string[]): string[] {
  const consequence = `${name} has failed, so no service that waits for it was started or updated`;
  const reworded = lines
    .filter((line) => !/^wait-run: \S+ is TASK_(?:STAGING|STARTING|RUNNING)$/.test(line))
    .map((line) => (line === `wait-run: ${name} has failed` ? consequence : line.replace(/^wait-run: /, "")));
  return lastOutput(reworded, detail);
}

/** A report has parts, each a heading with indented lines. The history and the scheduler's output mostly repeat the last attempt. */
function shortReport(report: readonly string[]): string[] {
  const [attempts = [], ...parts] = report
    .join("\n")
    .split(/\n(?=\S)/)
    .map((part) => part.split("\n"));
  // a launch that is still going on explains less than the one that has failed
  const tries = attempts.flatMap((line) => /^ +\S+: (TASK_.*)$/.exec(line)?.[1] ?? []).reverse();
  const attempt = tries.find((line) => !/^TASK_(?:STAGING|STARTING|RUNNING)/.test(line)) ?? tries[0];
  return [
    ...(attempt === undefined ? [] : [`last attempt: ${attempt}`]),
    ...parts.flatMap(([heading = "", ...lines]) => {
      if (heading.startsWith("last states of ")) return [];
      if (!heading.startsWith("last output of mesos-execute")) return [heading, ...lines];
      const own = lines.filter((line) => !/^ +I\d{4} /.test(line));
      return attempt !== undefined || own.length === 0 ? [] : [heading, ...own];
    }),
  ];
}

/**
 * The end of a script's output without the checks that have passed, and Terraform's reason unless it is only the exit code.
 *
 * @param detail of Terraform's error, which has the whole command, and the output too if that was suppressed
 */
function lastOutput(lines: readonly string[], detail: readonly string[]): string[] {
  const text = detail.join("\n");
  const [, reason, output = ""] =
    /^Error running command '.*?': ((?:exit status|signal:|exec:|fork\/exec|chdir) .*?)\.\sOutput:\s?(.*)$/s.exec(
      text,
    ) ?? [];
  const why = reason ?? text.replace(/^error executing "[^"]*":\s/, "");
  const all = (lines.length > 0 ? lines : output.split("\n")).filter(
    (line) => !/^(?:ok {2,}\S|$)/.test(line),
  );
  const isExitCode = /^(?:exit|Process exited with) status \d+$/.test(why);
  return [...all.slice(-LAST_LINES), ...(isExitCode && all.length > 0 ? [] : why.split("\n"))];
}

function commandsFor({ kind, name }: Role, lines: readonly string[]): string[] {
  const word = shellWord(name);
  // the check of the agents
  if (kind === "cluster" && lines.some((line) => line.endsWith(" renew"))) return ["renew"];
  // a host that was refused has none of our scripts
  if (lines.some((line) => /^check-host: (?!warning)/.test(line))) return [];
  // without a verdict, it has not reached the launcher, and neither would these commands
  const hasRun = lines.some((line) => /^wait-(?:service|run): /.test(line));
  // the last lines are now those of the previous version; a rehearsal keeps no older ones
  const signs = [`${name}: the update has failed`, `${name}: ${name} runs its previous version`];
  const wasUndone = lines.some((line) => signs.some((sign) => line.startsWith(sign)));
  const since = wasUndone && !process.env[SIMULATED_VARIABLE] ? " --since 30m" : "";
  if (kind === "service" || kind === "job")
    return hasRun ? [`logs ${word}${since}`, `events ${word}`, "status"] : [];
  // ssh knows the agents of a group only by their number in the whole cluster
  if (kind === "image" || kind === "upload" || /^agent-\w+-\d+$/.test(name)) return [];
  return [`ssh ${kind === "cluster" ? "master-1" : word} sudo /opt/cdktf-mesos/bin/node-status`];
}
