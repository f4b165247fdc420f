import { createHash } from "node:crypto";
import type { TableChange } from "./messages";
import type { Rows } from "./table";

export interface PublishedTable {
  readonly rows: Rows<unknown>;
  /** Each row as JSON. */
  readonly texts: Rows<string>;
  /** It depends only on the content, so an agent need not get the table again from a new leader. */
  readonly hash: string;
  /** How it differs from the table with the hash `from`. */
  readonly delta?: Pick<TableChange, "rows" | "removed"> & { readonly from: string };
}

export function published(rows: Rows<unknown>, before?: PublishedTable): PublishedTable {
  if (rows === before?.rows) return before;
  const texts = new Map([...rows].map(([key, row]) => [key, JSON.stringify(row)]));
  if (before === undefined) return { rows, texts, hash: hashOf(texts) };
  const changed = [...rows].filter(([key]) => texts.get(key) !== before.texts.get(key));
  const removed = [...before.texts.keys()].filter((key) => !rows.has(key));
  if (changed.length + removed.length === 0) return { ...before, rows };
  return { rows, texts, hash: hashOf(texts), delta: { from: before.hash, rows: changed, removed } };
}

/** The change for an agent that has the table with this hash, or none. */
export function changeFrom(has: string | undefined, name: string, table: PublishedTable): TableChange {
  const { hash, delta } = table;
  if (delta === undefined || delta.from !== has) return { name, hash, rows: [...table.rows] };
  return { name, hash, rows: delta.rows, removed: delta.removed };
}

/** The rows after a change, sorted by key, so that they do not depend on the changes before. */
export function changedRows(before: Rows<unknown> | undefined, change: TableChange): Rows<unknown> {
  const rows = new Map(change.removed && before);
  for (const key of change.removed ?? []) rows.delete(key);
  for (const [key, row] of change.rows) rows.set(key, row);
  return new Map([...rows.keys()].sort().map((key) => [key, rows.get(key)]));
}

function hashOf(texts: Rows<string>): string {
  const lines = [...texts].map(([key, text]) => `${JSON.stringify(key)}${text}`);
  return createHash("sha256").update(lines.sort().join("\n")).digest("base64").slice(0, 22);
}
