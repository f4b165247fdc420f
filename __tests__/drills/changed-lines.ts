/** The lines that are gone, each after `-`, and then the new ones, each after `+`. Their order does not count. */
export function changedLines(before: Iterable<string>, after: Iterable<string>): string[] {
  const [old, now] = [new Set(before), new Set(after)];
  return [
    ...[...old].filter((line) => !now.has(line)).map((line) => `- ${line}`),
    ...[...now].filter((line) => !old.has(line)).map((line) => `+ ${line}`),
  ];
}
