/** Matches the beginning of each line of a task: the time if it has one, and a label like `web-1 stdout`. */
const PREFIX = /(?<=^|\n)(\d\S* )?\S+ std(?:out|err) \| ?/g;

/** Leaves only the text that the tasks have written, and its times if they are wanted. */
export function withoutPrefixes(text: string, keepsTimes = false): string {
  return text.replace(PREFIX, keepsTimes ? "$1" : "");
}
