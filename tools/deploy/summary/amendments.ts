/** Reads the additions to definitions that restart no task, from `lib/mesos/workloads/task-definitions/amendments.ts`. */
import { type Amendment, AMENDMENTS_FILE } from "../../../lib/contracts/amendment-format";
import { type Change, uploadOf } from "./changes";
import { parsed, withValues } from "./definitions";

/** Whether a resource uploads the amendments to a master. */
export function uploadsAmendments(change: Change): boolean {
  return uploadOf(change, AMENDMENTS_FILE) !== undefined;
}

/** The amendments of a stack, by `CLUSTER/NAME`. */
export function amendmentsOf(changes: readonly Change[]): ReadonlyMap<string, Amendment> {
  const texts = new Map(changes.filter(uploadsAmendments).map((one) => [one.cluster, one]));
  return new Map(
    [...texts].flatMap(([cluster, upload]) => {
      const lines = withValues(uploadOf(upload, AMENDMENTS_FILE) ?? "", {}).matchAll(/^(\S+) (.*)$/gm);
      return [...lines].map(
        ([, name, text]) => [`${cluster}/${name}`, parsed<Amendment>(text) ?? {}] as const,
      );
    }),
  );
}
