import { EXIT_CODES } from "../../../machines/protocol/exit-codes";
import {
  commandsAfter,
  isSuccessLine,
  type ProvisionerEvent,
  withEventTexts,
} from "../../../machines/protocol/provisioner-events";
import { COMMAND } from "../../../client/terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";
import { SIMULATED_VARIABLE } from "../../../client/terraform/aws-environment";
import type { Diagnostic } from "../../../client/terraform/diagnostics";
import { applyLine } from "../../../client/terraform/apply-line";
import type { Role, Roles } from "../progress/roles";
import type { Cause, FailedCommand } from "./cause";

/** The last script of a resource. */
interface Script {
  readonly isRemoval: boolean;
  /** Its output, with the texts of its events. */
  readonly lines: string[];
  readonly events: ProvisionerEvent[];
}

/** Number of lines that are shown from the end of a script's output. */
const LAST_LINES = 15;

/** The last script that each resource has run, by its address. */
export function scriptOutputs(output: readonly string[]): ReadonlyMap<string, Script> {
  const scripts = new Map<string, Script>();
  for (const line of output.flatMap((text) => applyLine(text) ?? [])) {
    const script = scripts.get(line.address);
    if (line.kind === "begun" || (line.kind === "script" && script !== undefined)) {
      const isRemoval = line.kind === "begun" ? line.action === "delete" : script?.isRemoval === true;
      scripts.set(line.address, { isRemoval, lines: [], events: [] });
    }
    if (line.kind === "output") script?.lines.push(line.text);
    if (line.kind !== "event") continue;
    const { text, isRoutine, step: phase } = line.event;
    script?.events.push(line.event);
    // mere progress explains no failure
    if (text !== undefined && !(isRoutine && phase !== undefined)) script?.lines.push(...text.split("\n"));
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
  const { isRemoval = false, lines = [], events = [] } = scripts.get(address) ?? {};
  const failure = events.find((one) => one.failure !== undefined)?.failure;
  // a provisioner may fail while it waits for another service
  const role =
    (failure && "service" in failure ? roles.ofService(failure.service) : undefined) ?? roles.of(address);
  const aftermath = events.flatMap((one) => one.aftermath ?? []);
  const cluster =
    hasSeveralClusters && role?.cluster !== undefined ? ` --cluster ${shellWord(role.cluster)}` : "";
  const { exitCode, details } = endOf(lines, detail);
  if (exitCode === EXIT_CODES.missingDownload) return { text: "a download does not exist", details: lines };
  const phase = isRemoval ? role?.delete : role?.create;
  const isUnfit = exitCode === EXIT_CODES.unfitHost;
  return {
    names: [
      role === undefined ? roles.pathOf(address) : `${role.kind === "image" ? "image " : ""}${role.name}`,
    ],
    ...(failure && "service" in failure
      ? {
          text: roles.withNames(failure.reason),
          details: [...failure.details, ...aftermath].map((line) => roles.withNames(line)),
        }
      : {
          text: phase === undefined ? "its script has failed" : `failed while ${phase}`,
          details: failure && "job" in failure ? jobOutput(failure.job, events) : details,
        }),
    next: (role === undefined || isRemoval || isUnfit ? [] : commandsFor(roles, role, events)).map(
      (command) => `npx ${COMMAND}${cluster} ${command}`,
    ),
    isScript: true,
    loss:
      exitCode === EXIT_CODES.missingVolume
        ? "volume"
        : events.some((one) => one.missesHost)
          ? "host"
          : undefined,
  };
}

/** The end of a failed job's output, without its progress, and with the consequence. */
function jobOutput(name: string, events: readonly ProvisionerEvent[]): string[] {
  const consequence = `${name} has failed, so no service that waits for it was started or updated`;
  return events
    .flatMap(({ failure, step: phase, text }) =>
      failure ? consequence : phase === undefined ? (text?.split("\n") ?? []) : [],
    )
    .slice(-LAST_LINES);
}

/**
 * The end of a script's output without the checks that have passed, and Terraform's reason unless it is only the exit code.
 *
 * @param detail of Terraform's error, which has the whole command, and the output too if that was suppressed
 */
function endOf(lines: readonly string[], detail: readonly string[]): { exitCode: number; details: string[] } {
  const text = detail.join("\n");
  const [, reason, output = ""] =
    /^Error running command '.*?': ((?:exit status|signal:|exec:|fork\/exec|chdir) .*?)\.\sOutput:\s?(.*)$/s.exec(
      text,
    ) ?? [];
  const why = reason ?? text.replace(/^error executing "[^"]*":\s/, "");
  const all = (lines.length > 0 ? lines : output.split("\n").flatMap(withEventTexts)).filter(
    (line) => line !== "" && !isSuccessLine(line),
  );
  const exitCode = Number(/^(?:exit|Process exited with) status (\d+)$/.exec(why)?.[1]);
  return {
    exitCode,
    details: [...all.slice(-LAST_LINES), ...(exitCode && all.length > 0 ? [] : why.split("\n"))],
  };
}

function commandsFor(
  roles: Roles,
  { kind, name, cluster }: Role,
  events: readonly ProvisionerEvent[],
): string[] {
  const ofTask = commandsAfter(events, !process.env[SIMULATED_VARIABLE]);
  if (ofTask.length > 0 || kind === "service" || kind === "job") return ofTask;
  if (kind === "image" || kind === "upload") return [];
  return [
    `ssh ${shellWord(kind === "cluster" ? roles.firstMasterOf(cluster) : name)} sudo /opt/cdktf-mesos/bin/node-status`,
  ];
}
