/** Reports why a replica of a service does not start. */
import { CONFIGURATION_ERROR_FILE } from "../../../../lib/contracts/image-settings";
import type { ReplicaReport } from "../../../protocol/requests/waits";
import { IMAGE_NOT_FOUND } from "../../../protocol/script-lines";
import { fillId, parseTaskId } from "../../../runtime/model/ids";
import type { View } from "../../../runtime/model/view";
import type { Host } from "../../../runtime/system/ports";
import { plainLine } from "../../events/changes";
import { reasonToWait } from "../../model/decision";
import { type Attempt, attemptsIn, reasonOf } from "../../model/attempts";
import { readDefinition, type Wanted } from "../../model/declared";
import { readRecord, type TaskRecord } from "../../model/record";
import { droppedOf } from "../../protection/refusals";
import { freeLines, capacityHints } from "./agent-hints";
import { fileOf, readNote, type SandboxFile, STREAMS } from "./sandbox";

/** Lines of each output in a report, and while the wait goes on. */
const WRITTEN_LINES = 15;
const EARLY_LINES = 3;
const STREAM_NAMES = { stdout: "standard output", stderr: "standard error" };

const UNDER_WAY = ["TASK_STAGING", "TASK_STARTING", "TASK_RUNNING"];

/** A line of Mesos' log at its lowest level. */
const INFO_LINE = /^I\d{4} /;

/** How Mesos reports a missing image on agents without our programs. */
const MESOS_NOT_FOUND = "'404 Not Found' when trying to get the manifest";

/** A report on a wanted task, and on what Mesos ran of its definition. */
export async function reportOn(
  host: Host,
  view: View,
  { id, service, replica, hash }: Wanted,
): Promise<ReplicaReport> {
  const attempts = await lastAttempts(host, hash);
  const record = readRecord(host, id);
  const [output, waits] = [outputOf(record), reasonToWait(record.decision)];
  const dropped = droppedOf(host, service).map(({ text }) => text);
  const executeHeading = `last output of mesos-execute for ${id}:`;
  const findings = [
    // There are no attempts without an offer.
    ...(attempts.length > 0
      ? await written(host, view, replica, attempts)
      : [
          ...part("what is free on the agents:", freeLines(view)),
          ...capacityHints(view, replica, readDefinition(host, id)?.resources ?? []),
        ]),
    ...(waits === undefined ? [] : [`${replica} waits: ${waits}`]),
    ...(dropped.length > 0 ? part(`connections of ${service} that were dropped:`, dropped) : []),
  ];
  const lines = [
    ...part(
      `last attempts to run ${replica}:`,
      attempts.map((one) => `${one.task}: ${attemptText(one)}`),
    ),
    // Another master may run the replica. Then this one has no record.
    ...(record.history.length > 0 ? part(`last states of ${id}:`, record.history.slice(-12)) : []),
    ...(output.length > 0 ? part(executeHeading, output) : []),
    ...findings,
    `to see more, on the master at ${view.leader?.address ?? "the address that leads"}: sudo journalctl -u mesos-launcher`,
  ];
  // A launch that is still going on explains less than the one that has failed.
  const telling = attempts.findLast((one) => !UNDER_WAY.includes(stateOf(one))) ?? attempts.at(-1);
  const problems = output.filter((line) => !INFO_LINE.test(line));
  const last = telling
    ? [`last attempt: ${attemptText(telling)}`]
    : problems.length > 0
      ? part(executeHeading, problems)
      : [];
  return { lines, brief: [...last, ...findings] };
}

/** Why the last run of a replica has ended, and its last lines; nothing if the leader knows no such run. */
export async function lastEnd(host: Host, view: View, wanted: Wanted): Promise<string[]> {
  const { id, replica } = wanted;
  const all = attemptsIn(await host.mesos.tasks()).filter(({ isCurrent }) => !isCurrent);
  // The task that fills the volumes is the first to pull the image.
  const fills = all.filter((one) => one.task === fillId(wanted) && stateOf(one) !== "TASK_FINISHED");
  const ended = all.filter(({ task }) => task === id).pop() ?? fills.pop();
  if (ended === undefined) return [];
  const lines = [
    `${replica} has ended several times, last with: ${reasonOf(ended.status ?? {}) ?? stateOf(ended)}`,
  ];
  for (const stream of STREAMS)
    for (const line of await lastLines(fileOf(host, view, ended, stream), EARLY_LINES))
      lines.push(`${replica} ${stream} | ${line}`);
  return lines.map(plainLine);
}

/** The message of a replica's last failed run, if its registry has answered that the image does not exist. */
export async function missingImage(host: Host, { replica, hash }: Wanted): Promise<string | undefined> {
  const message = (await lastFailure(host, hash))?.status?.message ?? "";
  const isMissing = [IMAGE_NOT_FOUND, MESOS_NOT_FOUND].some((text) => message.includes(text));
  return isMissing ? plainLine(`${replica} cannot get its image: ${reasonOf({ message })}`) : undefined;
}

/** Why the last failed run of a definition does not fit its image, if that is why it failed. */
export async function refusalOfImage(host: Host, view: View, hash: string): Promise<string | undefined> {
  const failed = await lastFailure(host, hash);
  const text = failed && (await readNote(host, view, failed, CONFIGURATION_ERROR_FILE));
  return text ? plainLine(text) : undefined;
}

async function lastFailure(host: Host, hash: string): Promise<Attempt | undefined> {
  return (await lastAttempts(host, hash)).filter((one) => stateOf(one) === "TASK_FAILED").pop();
}

/** The last three runs of a definition, the newest last. A task that has filled its volumes explains no failure, and is left out. */
async function lastAttempts({ mesos }: Host, hash: string): Promise<Attempt[]> {
  return attemptsIn(await mesos.tasks())
    .filter((attempt) => attempt.hash === hash)
    .filter((attempt) => !(parseTaskId(attempt.task)?.isFill && stateOf(attempt) === "TASK_FINISHED"))
    .slice(-3);
}

function stateOf({ status, state }: Attempt): string {
  return status?.state ?? state;
}

function attemptText(attempt: Attempt): string {
  const { reason, message } = attempt.status ?? {};
  const fields = [stateOf(attempt), reason, message?.replaceAll("\n", "\\n")];
  return fields.filter(Boolean).join(", ");
}

function part(heading: string, lines: readonly string[]): string[] {
  return [heading, ...(lines.length > 0 ? lines : ["(nothing is known)"]).map((line) => `  ${line}`)];
}

/** The output of the last try, after that of the try before it if the last one has not ended. */
function outputOf({ earlier, output }: TaskRecord): string[] {
  return [...(earlier.length > 0 ? [...endsOf(earlier), "the next try has begun:"] : []), ...endsOf(output)];
}

/** `mesos-execute` reports a wrong argument first, before a page of usage, and all else last. */
function endsOf(lines: readonly string[]): readonly string[] {
  return lines.length <= 18 ? lines : [...lines.slice(0, 3), "...", ...lines.slice(-14)];
}

/**
 * The end of what the last attempt with any output wrote. An attempt that has just begun has none yet, and one without a container
 * never will. Many services write errors to standard output.
 */
async function written(
  host: Host,
  view: View,
  replica: string,
  attempts: readonly Attempt[],
): Promise<string[]> {
  const report: string[] = [];
  let check: string | undefined;
  for (const attempt of attempts.toReversed()) {
    let hasWritten = false;
    for (const stream of STREAMS) {
      const lines = await lastLines(fileOf(host, view, attempt, stream));
      if (lines.length === 0) continue;
      hasWritten = true;
      report.push(...part(`end of what ${replica} wrote to its ${STREAM_NAMES[stream]}:`, lines));
    }
    if (check === undefined) {
      const errors = fileOf(host, view, attempt, "stderr");
      check = await errors?.failedCheck((await errors.size()) ?? 0);
      if (check !== undefined) report.push(...part(`last failed health check of ${replica}:`, [check]));
    }
    if (hasWritten) return report;
  }
  return [...report, `${replica} has written nothing`];
}

async function lastLines(file: SandboxFile | undefined, count = WRITTEN_LINES): Promise<string[]> {
  const text = (await file?.tail((await file.size()) ?? 0, count))?.replace(/\n+$/, "") ?? "";
  return text === "" ? [] : text.split("\n");
}
