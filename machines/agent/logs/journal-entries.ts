/** Reads the journal of tasks. */
import type { Processes } from "../../runtime/system/ports";

export const NAMESPACE = "mesos-tasks";

/** The most that is read at once. A line has 1 MiB at most. */
export const READ_BYTES = 2 * 2 ** 20;

export interface Entry {
  readonly cursor: string;
  /** Milliseconds since 1970. */
  readonly timestamp: number;
  readonly text: string;
}

const READ = `journalctl --namespace=${NAMESPACE} --output=verbose --output-fields=MESSAGE --all --utc --no-pager --quiet "$@" | head --bytes=${READ_BYTES}`;

/** The next entries after a cursor, or the first ones if that is empty. `problem` is what `journalctl` has printed instead. */
export async function readJournal(processes: Pick<Processes, "run">, cursor: string) {
  const after = cursor === "" ? [] : [`--after-cursor=${cursor}`];
  const { stdout, stderr } = await processes.run("sh", ["-c", READ, "sh", ...after]);
  const entries = parseEntries(stdout);
  const hasMore = entries.length > 0 && Buffer.byteLength(stdout) >= READ_BYTES;
  // The last one may be cut off.
  if (hasMore && entries.length > 1) entries.pop();
  return { entries, hasMore, problem: stdout === "" ? stderr.trim() : "" };
}

/**
 * An entry has a line with its time and cursor, and a line with its text:
 *
 *     Wed 2026-12-23 10:00:00.123456 UTC [s=…;i=…;b=…;m=…;t=…;x=…]
 *         MESSAGE=carts-1 stdout | Started
 */
function parseEntries(printed: string): Entry[] {
  const found = printed.matchAll(/(?:^|\n)\S+ (\S+) (\S{12})\d* UTC \[(\S+)\]\n {4}MESSAGE=([^\n]*)/g);
  return Array.from(found, ([, day, time, cursor = "", text = ""]) => ({
    cursor,
    timestamp: Date.parse(`${day}T${time}Z`),
    text,
  }));
}
