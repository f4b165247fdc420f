/** Recognises damaged files. A failing disk can leave them empty or cut short. */
import { basename, dirname } from "node:path";
import { parseJson } from "../../runtime/model/definition";
import type { Host, Store } from "../../runtime/system/ports";
import { hasHash } from "./task-files";

export const REPAIR = "run cdktf-mesos deploy --repair";

const isObject = (text: string): boolean => typeof parseJson(text) === "object";
const hasLines = (text: string): boolean => text.endsWith("\n") && !text.includes("\0");

/** Checks of a whole file, by its extension. Marks such as `.paused` have none, as they may be empty. */
const IS_WHOLE: Readonly<Record<string, ((text: string) => boolean) | undefined>> = {
  json: isObject,
  amendment: isObject,
  sharers: isObject,
  scale: isObject,
  previous: (text) => text.trimEnd().split("\n").every(isObject),
  wanted: hasLines,
  routes: hasLines,
  job: isObject,
  asked: hasLines,
  runs: hasLines,
};

/** Whether a file in `tasks` or `jobs` exists, and is damaged. */
export function isDamaged({ files }: Pick<Host, "files">, path: string): boolean {
  const isWhole = IS_WHOLE[path.slice(path.lastIndexOf(".") + 1)];
  const text = isWhole && files.read(path);
  return text !== undefined && isWhole?.(text) === false;
}

/** The paths of all damaged files that deploys have installed on this master. It reads them all. */
export function damagedFiles(host: Store): string[] {
  const { files, paths } = host;
  const inFolder = (folder: string): string[] =>
    files.list(folder).flatMap((name) => (name.endsWith(".new") ? [] : `${folder}/${name}`));
  const settings = [
    `${paths.root}/etc/master`,
    `${paths.root}/etc/launchers`,
    ...inFolder(`${paths.root}/applications`),
  ];
  const archives = inFolder(`${paths.root}/files`).flatMap(inFolder);
  return [
    ...[paths.tasks, paths.jobs].flatMap(inFolder).filter((path) => isDamaged(host, path)),
    ...inFolder(`${paths.root}/owners`).filter((path) => !isObject(files.read(path) ?? "[]")),
    ...settings.filter((path) => /^\0*$/.test(files.read(path) ?? "absent")),
    ...archives.filter((path) => !hasHash(files.read(path) ?? "", basename(dirname(path)), basename(path))),
  ];
}

/** Why a task cannot start, or a command does nothing. */
export function damageText(path: string): string {
  return `${path} is damaged on this master; ${REPAIR}`;
}
