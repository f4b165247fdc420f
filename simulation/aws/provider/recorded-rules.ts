import { readFileSync } from "node:fs";
import { join } from "node:path";

import type { Rules } from "./rules";

/** The rules by which the real provider refuses a configuration and plans a change. */
export type RecordedRules = Pick<
  Rules,
  "limits" | "combinations" | "defaults" | "kept" | "onlyWith" | "replacedBy" | "replacedWhenOff"
>;

/** The content of `recorded-rules.json`: rules of resources and data sources, by their type. */
export interface RecordedTypes {
  /** Version of the real provider. */
  readonly version: string;
  readonly resource: Readonly<Record<string, RecordedRules>>;
  readonly data: Readonly<Record<string, RecordedRules>>;
}

/** The file with the rules that were recorded from the real AWS provider. */
export const RECORDED_FILE = join(__dirname, "aws/recorded-rules.json");

let recorded: RecordedTypes | undefined;

/** The recorded rules of a type; none if it was not recorded. */
export function recordedRules(kind: "resource" | "data", type: string): RecordedRules {
  recorded ??= JSON.parse(readFileSync(RECORDED_FILE, "utf8")) as RecordedTypes;
  return recorded[kind][type] ?? {};
}
