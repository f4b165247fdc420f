/** The four suffixes of files with tests. */
export const TEST_FILE = /\.(?:test|program|cluster|search)\.ts$/;

/**
 * The files that match, in the order of the patterns.
 *
 * @param patterns paths below `__tests__`. A star stands for a part of a name, two for any folders, and a leading `!` leaves files out
 * @param files paths from the root of the repository
 */
export function matching(patterns: readonly string[], files: readonly string[]): string[] {
  const found = new Set<string>();
  for (const pattern of patterns) {
    const expression = expressionOf(pattern.replace(/^!/, ""));
    for (const file of files.filter((one) => expression.test(one))) {
      if (pattern.startsWith("!")) found.delete(file);
      else found.add(file);
    }
  }
  return [...found];
}

function expressionOf(pattern: string): RegExp {
  const parts = pattern
    .split("**/")
    .map((part) => part.replace(/[^\w/*-]/g, "\\$&").replaceAll("*", "[^/]*"));
  return new RegExp(`^__tests__/${parts.join("(?:.*/)?")}$`);
}
