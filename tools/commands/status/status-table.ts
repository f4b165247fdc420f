import { COMMAND } from "../../terminal/command-name";
import { textTable } from "../../terminal/text-table";
import { copyName, type CopyStatus, isStopped, isWell, type TaskStatus } from "../../cluster-client/replicas";

/** Maximum width of the table, in columns. */
const TABLE_WIDTH = 80;

/**
 * Table for people: the copies of all services, and remarks on them. The last line, which scripts read, is how many are healthy.
 *
 * @param definitions as a master reports them: during an update, a copy has several, and the newest counts
 * @param others more remarks
 * @param tables the lines of more tables
 */
export function statusLines(
  definitions: readonly CopyStatus[],
  others: readonly string[] = [],
  ...tables: (readonly string[])[]
): string[] {
  const head = ["copy", "state", "health", "agent", "address", "restarts"];
  const sorted = [...definitions].sort((one, other) =>
    one.task.localeCompare(other.task, "en", { numeric: true }),
  );
  const copies = [...new Map(sorted.map((copy) => [copyName(copy), copy])).values()];
  const well = copies.filter(isWell).length;
  const rows = copies.flatMap((copy) =>
    rowsOf(copy).map((cells, index) => ({
      cells,
      image: shortImage(copy.service, copy.mesos[index]?.image ?? copy.image),
    })),
  );
  const rest = Math.max(
    ...textTable(
      head,
      rows.map(({ cells }) => cells),
    ).map((line) => line.length),
  );
  const room = Math.max("image".length, TABLE_WIDTH - rest - "  ".length);
  const table = textTable(
    [...head, "image"],
    rows.map(({ cells, image }) => [...cells, image.length > room ? `${image.slice(0, room - 1)}…` : image]),
  );
  const remarks = [...absenceLines(copies), ...silenceLines(copies), ...others];
  const parts = [table, ...tables, remarks].filter((lines) => lines.length > 0);
  return [...parts.flatMap((lines) => [...lines, ""]), `${well} of ${copies.length} are well`];
}

/** Why copies run nowhere: a line for each reason. */
function absenceLines(copies: readonly CopyStatus[]): string[] {
  const names = new Map<string, string[]>();
  for (const copy of copies.filter((one) => one.mesos.length === 0 && !isStopped(one))) {
    const why = copy.why || `to see why, run: npx ${COMMAND} logs SERVICE`;
    names.set(why, [...(names.get(why) ?? []), copyName(copy)]);
  }
  return [...names].map(([why, absent]) => `${absent.join(", ")}: ${why}`);
}

/** Agents that do not answer Mesos. */
function silenceLines(copies: readonly CopyStatus[]): string[] {
  const silent = copies.flatMap(({ mesos }) => mesos.filter(({ reachable }) => reachable === false));
  const tasks = copies.some(({ volumes }) => volumes) ? "tasks without volumes" : "tasks";
  return [...new Set(silent.map(({ agent }) => agent))]
    .sort()
    .map(
      (agent) => `${agent} does not answer; if it stays away, its ${tasks} start elsewhere in about a minute`,
    );
}

function rowsOf(copy: CopyStatus): string[][] {
  const { state, last_state: lastState, restarts, mesos } = copy;
  const name = copyName(copy);
  if (mesos.length === 0) {
    const what = isStopped(copy) ? "stopped" : `not (${plain(lastState ?? state) || "never"})`;
    return [[name, what, "-", "-", "-", String(restarts)]];
  }
  return mesos.map((one) => [
    name,
    stateOf(one),
    healthOf(one),
    one.agent,
    one.address ?? "-",
    String(restarts),
  ]);
}

function healthOf(task: TaskStatus): string {
  const { healthy, declared, reachable, state, well } = task;
  if (reachable === false) return "-";
  if (typeof healthy === "boolean") return healthy ? "well" : "sick";
  return state === "TASK_RUNNING" && declared === true && well === false ? "starts" : "-";
}

function stateOf({ declared, reachable, state }: TaskStatus): string {
  if (declared === false) return `other (${plain(state)})`;
  return reachable === false ? "unreachable" : plain(state);
}

/** An image without its registry and folders, and without its name if that is the service's. */
function shortImage(service: string, image: string | null): string {
  const name = image?.replace(/^.*\//, "") ?? "-";
  return /^[:@]/.test(name.slice(service.length)) && name.startsWith(service)
    ? name.slice(service.length)
    : name;
}

function plain(state: string): string {
  return state.replace(/^TASK_/, "").toLowerCase();
}
