/**
 * The escape sequences of ECMA-48: control sequences such as colours, control strings such as links, and the short ones. Node's
 * `stripVTControlCharacters` leaves parts of some, such as systemd's `38:5:185m`.
 */
const ESCAPES =
  /\u001b(?:\[[0-?]*[ -/]*[@-~]?|[\]PX^_][^\u0007\u001b\u009c\n]*[\u0007\u009c]?|[ -/]*[0-~])|\u009b[0-?]+[ -/]*[@-~]/g;

/** Removes colours and all other escape sequences, also one that was cut off. */
export function withoutEscapes(text: string): string {
  return text.replace(ESCAPES, "");
}
