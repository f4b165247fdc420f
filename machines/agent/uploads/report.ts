/** The words in which plans and uploads report changes and conflicts. */
import { sizeOf, sizeText, type UploadManifest } from "../../../lib/contracts/upload-format";
import type { Merge, Reason, PathEdit } from "./three-way";

const REASONS: Readonly<Record<Reason, string>> = {
  changed: "was changed both here and by a task",
  created: "differs from the one that the volume already has",
  deleted: "was changed here, but a task has deleted it",
  removed: "was removed here, but a task has changed it",
  adopted: "was removed here, but was only a copy of the cluster's file",
  "no-folder": "is in a folder that a task has deleted or replaced",
  missing: "is missing here, but may be data that this computer never had",
  database: "belongs to a database, which a deploy never changes",
  related: "may belong to a database, as a task has written similar files there",
};

/** Number of conflicts that are named for each reason. */
const MOST_NAMED = 20;

/** A path in the volume as the user knows it. */
export function shownPath({ name, root }: Pick<UploadManifest, "name" | "root">, path: string): string {
  return JSON.stringify(name.replace(/\/$/, "") + path.slice(root.length));
}

/** Like `2 new files, 1 removed (3.0 MB)`; empty if no file changes. */
export function changesText(edits: readonly PathEdit[]): string {
  const files = edits.filter(({ from, to }) => (to?.content ?? from) !== "folder");
  const counts = Object.entries({
    new: files.filter(({ from }) => from === undefined).length,
    changed: files.filter(({ from, to }) => from !== undefined && to !== undefined).length,
    removed: files.filter(({ to }) => to === undefined).length,
  })
    .filter(([, count]) => count > 0)
    .map(([word, count], index) => `${count} ${word}${index > 0 ? "" : count === 1 ? " file" : " files"}`);
  const bytes = files.reduce((sum, { to }) => sum + (sizeOf(to?.content) ?? 0), 0);
  return counts.join(", ") + (bytes === 0 ? "" : ` (${sizeText(bytes)})`);
}

/** A line for each conflict, and the ways to settle them. */
export function conflictLines(
  upload: Pick<UploadManifest, "name" | "root" | "folder">,
  conflicts: Merge["conflicts"],
  prefix = "",
): string[] {
  const lines = Object.entries(REASONS).flatMap(([reason, text]) => {
    const paths = [...conflicts.keys()].filter((path) => conflicts.get(path) === reason).sort();
    const named = paths
      .slice(0, MOST_NAMED)
      .map((path) => `${prefix}${shownPath(upload, path)} ${text}; it stays as it is on the cluster`);
    return paths.length > MOST_NAMED
      ? [...named, `and ${paths.length - MOST_NAMED} more such conflicts`]
      : named;
  });
  const reasons = [...conflicts.values()];
  const folder = `${JSON.stringify(`${upload.folder}/data/${upload.root}`)} on the agent`;
  if (reasons.includes("adopted"))
    lines.push(`if you no longer need such an original, delete it in ${folder}`);
  if (reasons.every((reason) => reason === "database" || reason === "adopted")) return lines;
  return [
    ...lines,
    "to use your version, run after the deploy: npx cdktf-mesos upload --overwrite PATH",
    `to keep the cluster's, undo your change, or copy it here from ${folder}`,
  ];
}
