/** The starts and all that they lead to, each once, and each after those that it leads to. */
export function postOrder<T>(starts: readonly T[], next: (one: T) => readonly T[]): T[] {
  const seen = new Set<T>();
  const visit = (one: T): T[] => {
    if (seen.has(one)) return [];
    seen.add(one);
    return [...next(one).flatMap(visit), one];
  };
  return starts.flatMap(visit);
}
