/** A part of an argument: in single quotes, in double quotes, an escaped character, or a plain one. */
const PART = /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|([^\s'"\\])/gs;
const WORD = new RegExp(`\\s*(?:${PART.source})+`, "gsy");

/** Splits the value of `--entrypoint` as a shell does, without expanding anything. Undefined if a quote is not closed. */
export function entrypointWords(text: string): string[] | undefined {
  const words = text.match(WORD) ?? [];
  if (text.slice(words.join("").length).trim() !== "") return undefined;
  return words.map((word) =>
    [...word.matchAll(PART)]
      .map(
        ([, single, double, escaped, plain]) =>
          single ?? double?.replace(/\\(["\\$])/g, "$1") ?? escaped ?? plain,
      )
      .join(""),
  );
}
