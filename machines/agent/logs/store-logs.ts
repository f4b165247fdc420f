/** Copies the output of tasks from their sandboxes to the journal, and frees the disk of old output. */
import { withoutChecks } from "../../runtime/model/executor-lines";
import type { Machine } from "../machine";
import type { Output, Sandboxes } from "../reports/ports";
import { Offsets, type OffsetsMachine } from "./offsets";
import { OutputFinder } from "./output-finder";
import type { Pauses } from "./pauses";

/** The end of each file that stays on the disk. When the file takes twice as much, the part before it is freed. */
export const RETAINED_BYTES = 16 * 2 ** 20;
/** The most that is read from one file in one round. */
export const ROUND_BYTES = 512 * 1024;
/** A last line without a newline counts as complete when its file has not changed for this long. */
const QUIET_SEC = 2;
/** The shortest time between two rounds, unless a file has more to read than one round takes. */
const ROUND_SEC = 1;
/** The time between two searches of all sandboxes. They find changes in folders without a watch, and those that Linux has dropped. */
export const SEARCH_SEC = 30;

export interface LogsMachine extends OffsetsMachine, Pick<Machine, "clock" | "watch"> {
  readonly sandboxes: Sandboxes;
  /** Resolves when the journal has taken the lines. */
  print(lines: Buffer): Promise<void>;
}

/** Runs until `pauses` is stopped, and then for one more round. */
export async function storeLogs(machine: LogsMachine, pauses: Pauses): Promise<void> {
  const { clock } = machine;
  const top = `${machine.root}/var/lib/mesos/agent/slaves`;
  const offsets = new Offsets(machine, top);
  const finder = new OutputFinder(machine, top, pauses.notify);
  const due = new Set<string>();
  let searchAt = 0;
  for (let isLast = false; !isLast;) {
    isLast = pauses.isStopping;
    const searches = clock.elapsed() >= searchAt;
    if (searches) {
      finder.search((path, output) => {
        if (output.size !== offsets.get(path) || isTooLarge(output)) due.add(path);
      });
      offsets.forgetRemoved();
      searchAt = clock.elapsed() + SEARCH_SEC;
    }
    for (const path of finder.news()) due.add(path);
    const { hasPrinted, isBehind } = await copyRound(machine, offsets, due);
    // At rest there are only health checks, and it does no harm to read those again.
    if (hasPrinted || searches || isLast) offsets.save();
    await pauses.sleep(isBehind ? 0 : ROUND_SEC);
    if (due.size === 0) await pauses.untilNews(Math.max(searchAt - clock.elapsed(), 0));
  }
}

const isTooLarge = ({ size, diskBytes }: Output): boolean =>
  diskBytes > 2 * RETAINED_BYTES && size > RETAINED_BYTES;

/** Reads a part of each output, and removes those from the set that have nothing left to read. */
async function copyRound(machine: LogsMachine, offsets: Offsets, due: Set<string>) {
  const round = { hasPrinted: false, isBehind: false };
  for (const path of [...due]) {
    due.delete(path);
    const output = machine.sandboxes.output(path);
    if (output === undefined) continue;
    const next = nextLines(machine, path, output, offsets.get(path));
    if (next !== undefined) {
      if (next.lines.length > 0) await machine.print(next.lines);
      offsets.set(path, next.end);
      if (next.end < output.size) due.add(path);
      round.hasPrinted ||= next.lines.length > 0;
      round.isBehind ||= output.size - next.end >= ROUND_BYTES;
    }
    if (isTooLarge(output)) machine.sandboxes.free(path, output.size - RETAINED_BYTES);
  }
  return round;
}

/** The lines after an offset, and the offset of their end. Undefined if nothing is new, or if the file cannot be read. */
function nextLines({ sandboxes, clock }: LogsMachine, path: string, output: Output, offset: number) {
  const { size, changedAt } = output;
  if (offset === size) return undefined;
  // A task can empty its file.
  const wanted = offset > size ? 0 : offset;
  const from = Math.max(wanted, size - RETAINED_BYTES);
  const bytes = sandboxes.read(path, from, Math.min(size - from, ROUND_BYTES));
  if (bytes === undefined) return undefined;
  const isComplete = bytes.length === ROUND_BYTES || Math.abs(clock.now() - changedAt) >= QUIET_SEC;
  const length = bytes.lastIndexOf("\n") + 1 || (isComplete ? bytes.length : 0);
  const gap = `(${from - wanted} bytes are missing here: they were written faster than they could be kept)\n`;
  const text = Buffer.concat([Buffer.from(from > wanted ? gap : ""), bytes.subarray(0, length)]);
  return { lines: journalLines(labelOf(path), text), end: from + length };
}

/**
 * The replica and the stream of an output, such as `carts-1 stdout`. A task's id ends with the time of its definition.
 *
 * @param path ends with `TASK/runs/CONTAINER/STREAM`
 */
function labelOf(path: string): string {
  const [task = "", , , stream] = path.split("/").slice(-4);
  return `${task.replace(/^(.+-\d+)-\d{14}$/, "$1").replace(/[^\w.-]/g, "_")} ${stream}`;
}

/** Makes lines like `carts-1 stdout | Started`, and leaves out health checks. All bytes stay as they are but zeros, at which the journal ends a line. */
function journalLines(label: string, bytes: Buffer): Buffer {
  if (bytes.length === 0) return bytes;
  const lines = withoutChecks(bytes.toString("latin1").replace(/\0/g, " ").replace(/\n$/, "").split("\n"));
  return Buffer.from(lines.length === 0 ? "" : `${label} | ${lines.join(`\n${label} | `)}\n`, "latin1");
}
