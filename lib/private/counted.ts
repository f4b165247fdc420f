/** A number with a regular noun: `1 master`, `3 masters`. */
export function counted(count: number | undefined, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
