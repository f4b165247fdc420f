import { shortDigest } from "../../../client/cluster/pins";
import { localTime } from "../../../client/terminal/past-time";
import { printable, textTable } from "../../../client/terminal/text";
import {
  commitWord,
  type History,
  type LiveTask,
  type Origin,
  type Release,
} from "../../../lib/contracts/release-format";
import { nameList } from "../../deploy/summary/name-list";

const MASTERS = "the masters";

/** The releases that concern some services or jobs, without the others. */
export function releasesOf({ releases }: History, names?: readonly string[]): readonly Release[] {
  if (names === undefined) return releases;
  return releases
    .map((release) => ({
      ...release,
      tasks: release.tasks.filter(({ name }) => names.includes(name)),
      kept: release.kept
        ?.map((group) => ({ ...group, names: group.names.filter((name) => names.includes(name)) }))
        .filter((group) => group.names.length > 0),
    }))
    .filter(({ tasks, kept = [] }) => tasks.length + kept.length > 0);
}

/** A row for each release. */
export function releaseTable(releases: readonly Release[]): string[] {
  const rows = releases.map((release) => {
    const { time, action, person = MASTERS, tasks, detail } = release;
    const own = [...tasks, ...(release.kept ?? [])].filter(({ commit }) => commit !== undefined);
    // A command that reads the project's files has a commit of its own.
    const origins = own.length === 0 || (action !== "deploy" && release.commit) ? [release] : own;
    const names = tasks.map(({ name, isRemoved }) => (isRemoved ? `${name} (removed)` : name));
    const subject = action === "deploy" || action === "rollback" ? origins[0]?.commit?.subject : undefined;
    const commits = [...new Set(origins.map(originText))].join(", ");
    return [localTime(time), action, person, commits, nameList(names) || "-", detail ?? subject ?? ""];
  });
  return table(["time", "action", "by", "commit", "services", "note"], rows);
}

/** A row for each service and job. */
export function versionTable(tasks: readonly LiveTask[]): string[] {
  const rows = tasks.map((task) => {
    const { name, time, action, person = MASTERS, image, digest } = task;
    const shown = [image?.replace(/^.*\/|@.*/g, "") ?? "-", digest === undefined ? "-" : shortDigest(digest)];
    return [name, originText(task), localTime(Math.max(time, task.servedAt ?? 0)), action, person, ...shown];
  });
  return table(["service", "commit", "since", "action", "by", "image", "digest"], rows);
}

function originText({ commit, project }: Origin): string {
  if (commit === undefined) return "-";
  return project === undefined
    ? commitWord(commit)
    : `${commitWord(commit)} (project ${commitWord(project)})`;
}

function table(head: readonly string[], rows: readonly string[][]): string[] {
  return textTable(
    head,
    rows.map((row) => row.map(printable)),
  );
}
