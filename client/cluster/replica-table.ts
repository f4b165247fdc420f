import { commitWord } from "../../lib/contracts/release-format";
import { textTable } from "../terminal/text";
import { hasCompleted, isStopped, replicaName, type ReplicaStatus, type TaskStatus } from "./replicas";

/** An image is shortened to fit the terminal, but not below this many columns. */
const LEAST_IMAGE_WIDTH = 15;

/** The newest definition of each replica, in the order of their names. */
export function newestDefinitions(definitions: readonly ReplicaStatus[]): ReplicaStatus[] {
  const sorted = [...definitions].sort((one, other) =>
    one.task.localeCompare(other.task, "en", { numeric: true }),
  );
  return [...new Map(sorted.map((replica) => [replicaName(replica), replica])).values()];
}

/** A row for each task of these replicas, and for each replica without one. `withCommits` adds a last column, if any has a commit. */
export function replicaTable(
  replicas: readonly ReplicaStatus[],
  columns: number = process.stdout.columns || Infinity,
  { withCommits = false } = {},
): string[] {
  const head = ["replica", "state", "health", "agent", "address", "restarts"];
  const rows = replicas.flatMap((replica) =>
    rowsOf(replica).map((cells, index) => ({
      cells,
      image: replica.mesos[index]?.image ?? replica.image,
      commit: replica.mesos[index]?.declared === false ? undefined : replica.release?.commit,
    })),
  );
  const hasCommits = withCommits && rows.some(({ commit }) => commit !== undefined);
  const last = (cell: string): string[] => (hasCommits ? [cell] : []);
  const commits = rows.map(({ commit }) => last(commit === undefined ? "-" : commitWord(commit)));
  const others = rows.map(({ cells }, index) => [...cells, ...(commits[index] ?? [])]);
  const used =
    Math.max(...textTable([...head, ...last("commit")], others).map((line) => line.length)) + "  ".length;
  const freeColumns = Math.max(LEAST_IMAGE_WIDTH, columns - used);
  const whole = rows.map(({ cells, image }, index) => [
    ...cells,
    shortImage(image, freeColumns),
    ...(commits[index] ?? []),
  ]);
  return textTable([...head, "image", ...last("commit")], whole);
}

function rowsOf(replica: ReplicaStatus): string[][] {
  const { restarts, mesos } = replica;
  const name = replicaName(replica);
  if (mesos.length === 0) {
    const stopped = replica.scale?.replicas === 0 ? "scaled to 0" : "stopped";
    const what = isStopped(replica) ? stopped : "not running";
    return [[name, hasCompleted(replica) ? "completed" : what, "-", "-", "-", String(restarts)]];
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

export function healthOf(task: TaskStatus): string {
  const { healthy, declared, reachable, state, well } = task;
  if (reachable === false) return "-";
  if (typeof healthy === "boolean") return healthy ? "healthy" : "unhealthy";
  return state === "TASK_RUNNING" && declared === true && well === false ? "starting" : "-";
}

function stateOf({ declared, reachable, state }: TaskStatus): string {
  if (declared === false) return `other (${stateWord(state)})`;
  return reachable === false ? "unreachable" : stateWord(state);
}

/** An image without its registry and folders. If that is too wide, its middle is left out, so that name and version still show. */
function shortImage(image: string | null, width: number): string {
  const name = image?.replace(/^.*\//, "").replace(/@sha256:(\w{12})\w+$/, "@$1") ?? "-";
  const end = Math.floor(width / 2);
  return name.length > width ? `${name.slice(0, width - end - 1)}…${name.slice(-end)}` : name;
}

export function stateWord(state: string): string {
  return state.replace(/^TASK_/, "").toLowerCase();
}
