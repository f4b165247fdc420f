/** Minimum length of names that are compared by edit distance. Too many other words are close to shorter ones. */
const LONG_NAME = 8;

/** Maximum number of edits between a name and a key that misspells it. */
const MOST_EDITS = 2;

/**
 * Finds the name that a key misspells: one that differs in case, underscores or hyphens, has the prefix of an environment
 * variable, or is up to two edits away.
 *
 * @param longName shorter names are not compared by their edits
 * @returns undefined if the key is one of the names, or is close to none and so belongs to something else
 */
export function misspeltName<T extends string>(
  key: string,
  names: readonly T[],
  longName = LONG_NAME,
): T | undefined {
  if (names.some((name) => name === key)) return undefined;
  const written = plainName(key);
  return (
    names.find((name) => plainName(name) === written) ??
    names.find((name) => name.length >= longName && editDistance(plainName(name), written) <= MOST_EDITS)
  );
}

/**
 * The same for a key that may well belong to somebody else. A short name matches only with one edit, with swapped letters, or without its
 * unit, so `tags` is not taken for `args`.
 */
export function mistypedName(key: string, names: readonly string[]): string | undefined {
  const letters = (text: string) => [...text].sort().join("");
  const isClose = (name: string) =>
    editDistance(name, key) <= (letters(name) === letters(key) ? MOST_EDITS : 1) ||
    name.replace(/(?:[GM]iB|Sec)$/, "") === key;
  return misspeltName(key, names) ?? names.find(isClose);
}

/** A name without what people write differently: case, underscores, hyphens and the prefix of an environment variable. */
export function plainName(name: string): string {
  return name
    .replace(/[_-]/g, "")
    .toLowerCase()
    .replace(/^(cdktfmesos|tfvar)/, "");
}

/** Levenshtein distance: the fewest characters to insert, delete or replace to make one text the other. */
function editDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (const [line, character] of [...from].entries()) {
    const next = [line + 1];
    for (let column = 1; column <= to.length; column++) {
      const replaced = (row[column - 1] ?? 0) + (character === to[column - 1] ? 0 : 1);
      next.push(Math.min(replaced, (row[column] ?? 0) + 1, (next[column - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[to.length] ?? 0;
}
