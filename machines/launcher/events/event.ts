import { withoutEscapes } from "../../../lib/contracts/escapes";
import type { ClusterEvent, TaskEventKind } from "../../../lib/contracts/requests/logs";

export type { ClusterEvent, TaskEventKind };

const MOST_CHARACTERS = 300;

/** One short line without control characters. Mesos' messages can contain text from tasks and registries. */
export function plainLine(text: string): string {
  const line = withoutEscapes(text)
    .replace(/[\p{Cc}\p{Cf}\u2028\u2029]+/gu, " ")
    .trim();
  return line.length > MOST_CHARACTERS ? `${line.slice(0, MOST_CHARACTERS)}…` : line;
}
