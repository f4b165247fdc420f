import type { OperationKind } from "../../../machines/protocol/requests/operations";
import { conflicts, waitsFor } from "../../../machines/launcher/operations/conflicts";

/** The row is the new operation, and the columns are running ones in the same order: `.` goes on, `w` waits, and `x` is refused. */
const TABLE: Record<OperationKind, string> = {
  deploy: ". w w w . . . . . w w w w",
  scale: "x . x x . . . . . x x x x",
  restart: "x x x x . . . . . x x x x",
  rollback: "x x x x . . . . . x x x x",
  start: ". . . . . . . . . x x x x",
  run: ". . . . . . . . . x x x x",
  job: ". . . . . . . . . w w w w",
  backup: ". . . . . . . w w w w w w",
  deletion: ". . . . . . . w x x x x x",
  restore: "x x x x x x x w x x x x x",
  recovery: "x x x x x x x w x x x x x",
  move: "x x x x x x x w x x x x x",
  "change of passwords": "x x x x x x x w x x x x x",
};
const KINDS = Object.keys(TABLE) as OperationKind[];

it.each(KINDS)("%s beside each other operation on the same service", (kind) => {
  const row = KINDS.map((other) => {
    const [one, running] = [
      { kind, names: ["db"] },
      { kind: other, names: ["web", "db"] },
    ];
    return conflicts(one, running) ? (waitsFor(one, running) ? "w" : "x") : ".";
  });

  expect(row.join(" ")).toBe(TABLE[kind]);
});

it.each([
  ["the same volume", { volumes: ["data"] }, true],
  ["another environment", { names: ["staging-db"], volumes: ["staging-data"] }, false],
  ["a service with the name of the volume", { names: ["data"] }, false],
  ["the same id", { id: "a", names: ["db"] }, false],
  ["another id", { id: "b", names: ["db"] }, true],
])("a restore and a deploy with %s", (_, deploy, expected) => {
  const restore = { kind: "restore", id: "a", names: ["db"], volumes: ["data"] } as const;

  expect(conflicts(restore, { kind: "deploy", ...deploy })).toBe(expected);
});
