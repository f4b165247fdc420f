/** Matches the beginning of each line of a task: the time if it has one, and a label like `web-1 stdout`. */
const PREFIX = /(?<=^|\n)(\d\S* )?(\S+ std(?:out|err)(?: \(failed update\))?) \| ?/g;

/** Leaves only the text that the tasks have written, and its times if they are wanted. */
export function withoutPrefixes(text: string, keepsTimes = false): string {
  return text.replace(PREFIX, keepsTimes ? "$1" : "");
}

/** The number of lines of the longest log in a text. */
export function longestLog(text: string): number {
  const counts = new Map<string | undefined, number>();
  for (const [, , label] of text.matchAll(PREFIX)) counts.set(label, (counts.get(label) ?? 0) + 1);
  return Math.max(0, ...counts.values());
}
