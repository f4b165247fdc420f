/** The escape sequences of ECMA-48, as in `tools/terminal/printable.ts`, which the launcher cannot import. */
const ESCAPES =
  /\u001b(?:\[[0-?]*[ -/]*[@-~]?|[\]PX^_][^\u0007\u001b\u009c\n]*[\u0007\u009c]?|[ -/]*[0-~])|\u009b[0-?]+[ -/]*[@-~]/g;

/** Removes colours and all other escape sequences, also one that was cut off. */
export function withoutEscapes(text: string): string {
  return text.replace(ESCAPES, "");
}
