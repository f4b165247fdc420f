/**
 * Reads an `EnvironmentFile`: one assignment a line, comments, quotes, and lines continued with a backslash.
 *
 * Variables in it are not expanded. Lines that are not assignments are skipped, as in the real systemd.
 *
 * @see https://www.freedesktop.org/software/systemd/man/latest/systemd.exec.html#EnvironmentFile=
 */
export function parseEnvironmentFile(text: string): Record<string, string> {
  const env: Record<string, string> = {};
  for (const line of text.replace(/\\\n/g, "").split("\n")) {
    const [, name, value] = /^\s*([A-Za-z_]\w*)\s*=(.*)$/.exec(line) ?? [];
    if (name !== undefined && value !== undefined) env[name] = unquoted(value.trim());
  }
  return env;
}

/** Removes quotes, and backslashes before the characters they protect. In single quotes a backslash is not special. */
function unquoted(value: string): string {
  const parts = value.matchAll(/'([^']*)'|"((?:\\[\s\S]|[^"\\])*)"|\\([\s\S])|([^'"\\]+)/g);
  return [...parts]
    .map(
      ([, single, double, escaped, plain]) =>
        single ?? double?.replace(/\\([\s\S])/g, doubleQuotedEscape) ?? escaped ?? plain,
    )
    .join("");
}

/** In double quotes a backslash is special only before the same characters as in a shell. */
function doubleQuotedEscape(whole: string, character: string): string {
  return '"\\`$'.includes(character) ? character : whole;
}
