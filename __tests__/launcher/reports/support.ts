import { LABELS } from "../../../machines/runtime/model/definition";
import type { StatusV1, TaskV1 } from "../../../machines/runtime/model/mesos-json";
import { NEW_RECORD, recordFile, type TaskRecord } from "../../../machines/launcher/model/record";
import type { TestHost } from "../support/test-host";

export const TASK = "web-1-20260101000000";

/** A run on `A-1` as `GET_TASKS` lists it. Its state is that of its first status, unless one is given. */
export function attempt(
  framework: string,
  statuses: readonly Omit<StatusV1, "task_id">[],
  { id = TASK, hash = "h1", state = statuses[0]?.state ?? "TASK_STAGING" } = {},
): TaskV1 {
  return {
    task_id: { value: id },
    framework_id: { value: framework },
    agent_id: { value: "A-1" },
    state,
    labels: { labels: [{ key: LABELS.definition, value: hash }] },
    statuses: statuses.map((status) => ({ ...status, task_id: { value: id } })),
  };
}

export function record(host: TestHost, task: string, more: Partial<TaskRecord>): void {
  host.files.put(recordFile(host, task), JSON.stringify({ ...NEW_RECORD, ...more }));
}

/** Makes `A-1` answer with its flags, and with files such as `F1/stdout`, of which it returns at most 64 KiB at once. */
export function serveFiles(host: TestHost, files: Record<string, string>, flags?: object): void {
  host.mesos.read = async (endpoint, path) => {
    if (endpoint !== "10.0.1.1:5051") return undefined;
    if (path === "/flags") return JSON.stringify({ flags });
    const query = new URLSearchParams(path.replace("/files/read?", ""));
    const text =
      files[query.get("path")?.replace(/^\/frameworks\/(\w+)\/executors\/[\w-]+\/runs\/latest/, "$1") ?? ""];
    if (text === undefined) return undefined;
    const [offset, length] = [Number(query.get("offset")), Math.min(Number(query.get("length")), 65_536)];
    const bytes = Buffer.from(text);
    return JSON.stringify(
      offset < 0
        ? { offset: bytes.length, data: "" }
        : { offset, data: bytes.toString("utf8", offset, offset + length) },
    );
  };
}
