import type { DiskStore } from "../../../../simulation/aws/account/disks";

/** A store that only appends each call to a list, such as `grow vol-1 3`. */
export function recordingStore(calls: string[]): DiskStore {
  const record =
    (name: string) =>
    async (...args: readonly (string | number | undefined)[]) =>
      void calls.push([name, ...args].join(" ").trimEnd());
  return {
    create: record("create"),
    grow: record("grow"),
    snapshot: record("snapshot"),
    attach: record("attach"),
    detach: record("detach"),
    remove: record("remove"),
  };
}
