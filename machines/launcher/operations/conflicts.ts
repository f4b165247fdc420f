/** Decides which operations can run at the same time. `stop`, blocks and maintenance are no operations, so they always work. */
import type { Operation, OperationKind } from "../../protocol/requests/operations";

type Kinds = readonly OperationKind[];

/** These stop their services, so nothing else can work on them. */
const EXCLUSIVE: Kinds = ["restore", "recovery", "move", "change of passwords"];

/** Each kind on the left also conflicts with each on the right. Of two deploys or two scales, the later one wins. */
const CONFLICTS: readonly (readonly [Kinds, Kinds])[] = [
  [["deploy"], ["scale", "restart", "rollback"]],
  [
    ["restart", "rollback"],
    ["scale", "restart", "rollback"],
  ],
  [
    ["backup", "deletion"],
    ["backup", "deletion"],
  ],
];

/** These often run unattended. */
const UNATTENDED: Kinds = ["deploy", "job", "backup"];

export function conflicts(one: Operation, other: Operation): boolean {
  if (one.id !== undefined && one.id === other.id) return false;
  const shares = (key: "names" | "volumes") => one[key]?.some((name) => other[key]?.includes(name));
  if (!shares("names") && !shares("volumes")) return false;
  const isListed = (a: OperationKind, b: OperationKind): boolean =>
    EXCLUSIVE.includes(a) || CONFLICTS.some(([left, right]) => left.includes(a) && right.includes(b));
  return isListed(one.kind, other.kind) || isListed(other.kind, one.kind);
}

/** Whether an operation waits for a conflicting one. If not, it is refused. */
export function waitsFor({ kind }: Operation, running: Operation): boolean {
  return UNATTENDED.includes(kind) || running.kind === "backup";
}
