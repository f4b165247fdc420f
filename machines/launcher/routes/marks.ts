/**
 * The marks of frameworks that are about to end, each a line `FRAMEWORK SINCE`. `public/leaving` has those of this master, and `others`
 * those of the other masters.
 *
 * Commands and the launcher's process set marks at the same time, and the process cannot wait for a lock. So each mark is also the name of
 * a file in `marks`, and each writer rebuilds `public/leaving` from that folder.
 */
import type { Host } from "../../runtime/system/ports";
import { readShared, writeShared } from "./router";

const OWN = "public/leaving";

interface Mark {
  readonly framework: string;
  readonly since: number;
}

function parseMark(line: string): Mark | undefined {
  const [, framework, since] = /^([^\s/]+) (\d+)$/.exec(line) ?? [];
  return framework === undefined ? undefined : { framework, since: Number(since) };
}

/** The marks of all masters. */
export function readMarks(host: Host): string {
  return `\n${readShared(host, OWN) ?? ""}\n${readShared(host, "others") ?? ""}\n`;
}

function isCurrent({ clock, periods }: Host, { since }: Mark): boolean {
  return since > clock.now() - periods.LEAVING_SEC;
}

/** The frameworks that the routers must avoid. */
export function leavingFrameworks(host: Host): string[] {
  const marks = readMarks(host).split("\n").map(parseMark);
  return marks.flatMap((mark) => (mark !== undefined && isCurrent(host, mark) ? [mark.framework] : []));
}

/** The times of the marks of one framework. It parses no others, as the process asks for each task that it wants to end. */
export function timesOfMarks(marks: string, framework: string): number[] {
  const rests = marks.split(`\n${framework} `).slice(1);
  return rests.map((rest) => parseInt(rest, 10)).filter((time) => !Number.isNaN(time));
}

/** Adds and removes marks of this master, and drops those that have expired. */
export function changeMarks(host: Host, added: readonly string[], removed: readonly string[] = []): void {
  const { files, paths, clock } = host;
  const folder = `${paths.routes}/marks`;
  for (const one of [`${paths.routes}/public`, folder]) files.makeFolder(one, 0o755);
  for (const framework of added) files.write(`${folder}/${framework} ${Math.floor(clock.now())}`, "");
  const unwanted = new Set(removed);
  for (const name of files.list(folder)) {
    const mark = parseMark(name);
    if (mark !== undefined && (unwanted.has(mark.framework) || !isCurrent(host, mark)))
      files.remove(`${folder}/${name}`);
  }
  // Mesos leaks a file descriptor each time it serves an empty file, so there is always a line.
  const listed = (): string => `${files.list(folder).filter(parseMark).join("\n")}\n`;
  // Another writer may have come between the listing and the writing. The one that writes last sees all changes afterwards.
  for (let text = listed(), written = ""; text !== written; text = listed()) {
    writeShared(host, OWN, text);
    written = text;
  }
}
