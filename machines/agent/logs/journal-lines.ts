/** Turns the output of tasks into lines of the journal, such as `carts-1 stdout | Started`. */
import { withoutChecks } from "../../runtime/model/executor-lines";

/**
 * The replica and the stream of an output, such as `carts-1 stdout`. A task's id ends with the time of its definition.
 *
 * @param path ends with `TASK/runs/CONTAINER/STREAM`
 */
export function labelOf(path: string): string {
  const [task = "", , , stream] = path.split("/").slice(-4);
  return `${task.replace(/^(.+-\d+)-\d{14}$/, "$1").replace(/[^\w.-]/g, "_")} ${stream}`;
}

/** Puts the label before each line, and leaves out health checks. All bytes stay as they are but zeros, at which the journal ends a line. */
export function journalLines(label: string, bytes: Buffer): Buffer {
  if (bytes.length === 0) return bytes;
  const lines = withoutChecks(bytes.toString("latin1").replace(/\0/g, " ").replace(/\n$/, "").split("\n"));
  return Buffer.from(lines.length === 0 ? "" : `${label} | ${lines.join(`\n${label} | `)}\n`, "latin1");
}
