/** A shorter value is a part of too many other words. */
const SHORTEST = 4;

/** Only the end of a longer value is compared. A false match just makes one more secret. */
const LONGEST = 16;

/** A test whether a text has one of these values in it. Its time does not grow with their number. */
export function repeatsOneOf(values: readonly string[]): (text: string) => boolean {
  const ends = new Set(
    values
      .filter((one) => one.length >= SHORTEST && !/^(?:true|false)$/.test(one))
      .map((one) => one.slice(-LONGEST)),
  );
  const beginnings = new Set([...ends].map((end) => end.slice(0, SHORTEST)));
  return (text) => {
    for (let start = 0; start < text.length; start++) {
      if (!beginnings.has(text.slice(start, start + SHORTEST))) continue;
      for (let length = SHORTEST; length <= LONGEST; length++)
        if (ends.has(text.slice(start, start + length))) return true;
    }
    return false;
  };
}
