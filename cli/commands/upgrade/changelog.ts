/** The part of CHANGELOG.md for one release. */
interface Release {
  /** Such as `0.3.0` or `Unreleased`. */
  readonly name: string;
  readonly breaking: readonly string[];
}

/**
 * Lists the breaking changes between two changelogs, for a terminal. A version number would not do, because all commits between two
 * releases have the same.
 *
 * @param before empty if the earlier version is unknown, so that all are listed
 */
export function breakingLines(before: string, after: string): string[] {
  const earlier = releasesIn(before);
  const released = earlier.map(({ name }) => name).filter((name) => /^\d/.test(name));
  const known = new Set(earlier.flatMap(({ breaking }) => breaking));
  const lines = releasesIn(after).flatMap(({ name, breaking }) => {
    const entries = released.includes(name) ? [] : breaking.filter((entry) => !known.has(entry));
    return entries.length === 0 ? [] : [`Breaking changes (${name}):`, ...entries];
  });
  return lines.length > 0 ? lines : ["There are no breaking changes since your version."];
}

/** Compares two versions like `0.4.0-dev.0`. One with such a suffix comes before its release. */
export function isOlder(one: string, other: string): boolean {
  const sortable = (version: string) =>
    version.includes("-") ? version.replace("-", ".0.") : `${version}.1`;
  return sortable(one).localeCompare(sortable(other), "en", { numeric: true }) < 0;
}

function releasesIn(changelog: string): Release[] {
  return changelog
    .split(/^## /m)
    .slice(1)
    .map((text) => {
      const section = text.split(/^### /m).find((one) => one.startsWith("Breaking")) ?? "";
      return {
        name: text.split(/\s/, 1).join(),
        breaking: section
          .split(/^(?=- )/m)
          .slice(1)
          .map(plainText),
      };
    });
}

function plainText(markdown: string): string {
  return markdown
    .trim()
    .replace(/\[([^[\]]*)\]\(([^()]*)\)/g, "$1 ($2)")
    .replace(/\*\*(\w[^*]*)\*\*/g, "$1");
}
