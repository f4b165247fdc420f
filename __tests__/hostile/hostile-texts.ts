import * as fc from "fast-check";

import { anyText } from "../support/any-text";

/** Where a command hidden in a text leaves its mark, if anything ever runs it. */
export function canaryTexts(file: string): string[] {
  const command = `touch ${file}`;
  return [
    `$(${command})`,
    `\`${command}\``,
    `; ${command} #`,
    `"; ${command}; "`,
    `'; ${command}; '`,
    `\n${command}\n`,
    `&& ${command}`,
    `| ${command}`,
    `\${file("/etc/shadow")}$(${command})`,
    `%{ if true }$(${command})%{ endif }`,
    `"}]}\n$(${command})`,
  ];
}

const OTHERS = [
  "",
  " ",
  "-",
  "--",
  "-rf /",
  "..",
  "../../etc",
  "%i",
  "%H %n %%",
  "@LAUNCHER_ROOT@",
  "${var.access_key}",
  "${self.triggers.generation}",
  "%{ for x in y }",
  "EOF\nEOT\n",
  "#cloud-config\nruncmd: [id]",
  "\u202eesrever",
  "__proto__",
  "constructor",
  "null",
  "0.0.0.0/0",
  "ÿ".repeat(50),
  "x".repeat(200_000),
];

/** Texts to put in a place that takes texts like the ones given: nothing like them, or almost them. */
export function hostileTexts(like: readonly string[], file: string): fc.Arbitrary<string> {
  const bad = fc.oneof(fc.constantFrom(...canaryTexts(file), ...OTHERS), anyText);
  const good = fc.constantFrom("", ...like);
  const almost = fc.tuple(good, fc.double({ min: 0, max: 1, noNaN: true }), bad).map(([text, at, wedge]) => {
    const position = Math.round(at * text.length);
    return text.slice(0, position) + wedge + text.slice(position);
  });
  return fc.oneof(bad, almost);
}

/** Numbers nobody means. */
export const HOSTILE_NUMBERS = [
  NaN,
  Infinity,
  -Infinity,
  -1,
  -0,
  0,
  0.5,
  Number.MIN_VALUE,
  65536,
  2 ** 31,
  2 ** 53,
  1e21,
  1.7976931348623157e308,
];
