/** The committed file with the last recorded run of each stage. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export const RECORD = ".ci/record.txt";

export interface Row {
  readonly stage: string;
  readonly commit: string;
  /** When it ended, in UTC, such as `2027-01-31T12:00:00Z`. */
  readonly date: string;
  readonly result: "passed" | "failed";
  /** In seconds. */
  readonly elapsed: number;
  /** In seconds. */
  readonly processor: number;
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

/** Rows by stage. */
export type Rows = ReadonlyMap<string, Row>;

/** The widths are fixed, so that a new row changes no other line. */
const WIDTHS = {
  stage: 13,
  commit: 13,
  date: 21,
  result: 7,
  elapsed: 8,
  processor: 10,
  passed: 7,
  failed: 7,
  skipped: 8,
};
const COLUMNS = Object.keys(WIDTHS) as (keyof Row)[];
const ROW = /^\S+ +[0-9a-f]+ +\d{4}-\S+Z +(?:passed|failed)(?: +\d+){5}$/;

export const HEADING = COLUMNS.map((column) => column.padEnd(WIDTHS[column])).join(" ");

export function lineOf(row: Partial<Row>): string {
  return COLUMNS.map((column) => String(row[column] ?? "-").padEnd(WIDTHS[column])).join(" ");
}

/**
 * After a merge, a stage may have several rows. The newest one counts.
 *
 * @throws Error if a line is no row
 */
export function readRecord(root: string): Rows {
  const file = join(root, RECORD);
  const rows = (existsSync(file) ? readFileSync(file, "utf8") : "")
    .split("\n")
    .filter((line) => !/^(?:#|stage |$)/.test(line))
    .map(parseRow)
    .sort((a, b) => a.date.localeCompare(b.date));
  return new Map(rows.map((row) => [row.stage, row]));
}

/**
 * Replaces the row of one stage.
 *
 * @param stages all names in their order; other rows are dropped
 */
export function writeRow(root: string, stages: readonly string[], row: Row): void {
  const rows = new Map(readRecord(root)).set(row.stage, row);
  const lines = [
    "# Only `.ci/run --record` writes this file. Times are in seconds.",
    HEADING,
    ...stages.flatMap((stage) => rows.get(stage) ?? []).map(lineOf),
  ];
  writeFileSync(join(root, RECORD), lines.map((line) => `${line.trimEnd()}\n`).join(""));
}

function parseRow(line: string): Row {
  if (!ROW.test(line)) throw new Error(`${RECORD} has a damaged row, ${JSON.stringify(line)}; delete it`);
  const firstNumber = COLUMNS.indexOf("elapsed");
  const cells = line
    .split(/ +/)
    .map((cell, index) => [COLUMNS[index], index < firstNumber ? cell : Number(cell)]);
  return Object.fromEntries(cells) as Row;
}
