/** A part of an argument: in single quotes, in double quotes, an escaped character, or a plain one. */
const PART = /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|([^\s'"\\])/gs;
const ARGUMENT = new RegExp(`\\s*(?:${PART.source})+`, "gsy");

/** Splits the value of `--entrypoint` as a shell does, without expanding anything. Undefined if a quote is not closed. */
export function entrypointArguments(text: string): string[] | undefined {
  const args = text.match(ARGUMENT) ?? [];
  if (text.slice(args.join("").length).trim() !== "") return undefined;
  return args.map((arg) =>
    [...arg.matchAll(PART)]
      .map(
        ([, single, double, escaped, plain]) =>
          single ?? double?.replace(/\\(["\\$])/g, "$1") ?? escaped ?? plain,
      )
      .join(""),
  );
}
