import type { Limits, Range } from "../../simulation/aws/provider/limits";

const number = (text: string | undefined): number | null => (text === undefined ? null : Number(text));

/** Patterns of the provider's messages, and the accepted values that each reveals. The first pattern that fits counts. */
const PATTERNS: readonly (readonly [RegExp, (...parts: (string | undefined)[]) => Limits])[] = [
  [/to be one of '', 'true', or 'false'/, () => ({ oneOf: ["", "true", "false"] })],
  [/(?:to|must) be one of:? \[(.*?)\], got/s, (list) => ({ oneOf: choices(list) })],
  [
    /expected length of .*? to be in the range \((\d+) - (\d+)\)/,
    (from, to) => ({ length: [number(from), number(to)] }),
  ],
  [/to be an empty string: got/, () => ({ oneOf: [""] })],
  [/must not be empty|to not be an empty string/, () => ({ length: [1, null] })],
  [/cannot be (?:longer|greater) than (\d+) characters/, (to) => ({ length: [null, number(to)] })],
  [/cannot be (?:less|shorter) than (\d+) character/, (from) => ({ length: [number(from), null] })],
  [/to be in the range \((-?\d+) - \1\)/, (only) => ({ oneOf: [Number(only)] })],
  [/to be in the range \((-?\d+) - (-?\d+)\)/, (from, to) => ({ range: [number(from), number(to)] })],
  [/must be between (-?\d+) and (-?\d+)/, (from, to) => ({ range: [number(from), number(to)] })],
  [/to be at least \((-?\d+)\)/, (from) => ({ range: [number(from), null] })],
  [/to be at most \((-?\d+)\)/, (to) => ({ range: [null, number(to)] })],
  [/to be a valid port number/, () => ({ range: [1, 65_535] })],
  [
    /must be a valid port number \(1-(\d+)\) or "traffic-port"/,
    (to) => ({ oneOf: ["traffic-port"], range: [1, number(to)] }),
  ],
  [
    /must be an integer(?: between 0 and (\d+))? or 'off'/,
    (to) => ({ oneOf: ["off"], range: [0, number(to)] }),
  ],
  [/must begin with 'lt-' and only contain alphanumeric/, () => ({ pattern: "^lt-[0-9A-Za-z]+$" })],
  [/only alphanumeric characters and hyphens allowed/, () => ({ pattern: "^[0-9A-Za-z-]*$" })],
  [
    /alphanumeric characters, underscores, hyphens, slashes, hash signs and dots/,
    () => ({ pattern: "^[0-9A-Za-z_/#.-]+$" }),
  ],
  [
    /only alphanumeric characters and (\S+) special characters/,
    (others = "") => ({ pattern: `^[0-9A-Za-z${others.replace(/(.*)-/, "$1")}-]*$` }),
  ],
  [/no spaces or special characters except "-", "_", and "\/"/, () => ({ pattern: "[0-9A-Za-z_/-]" })],
  [/to have prefix (\S+), got/, (prefix) => ({ pattern: `^${prefix}` })],
  [/cannot begin with "?([a-z]+-)"?/, (prefix) => ({ not: [`^${prefix}`] })],
  [/cannot begin with a hyphen/, () => ({ not: ["^-"] })],
  [/cannot end with a hyphen/, () => ({ not: ["-$"] })],
  [/must be the role's name not its ARN/, () => ({ not: ["/"] })],
  [/\(must match (\[.+\])\)/, (characters) => ({ pattern: `^${characters}*$` })],
  [
    /(?:match regular expression|comply with restrictions \() ?("(?:[^"\\]|\\.)*")/,
    (text = "") => ({ pattern: JSON.parse(text) as string }),
  ],
  [
    /with between (\d+) and (\d+) significant bits/,
    (from, to) => ({ networkBits: [number(from), number(to)] }),
  ],
  [/cannot be parsed as a duration/, () => ({ format: "duration" })],
  [/cannot parse '.*' as int/, () => ({ format: "integer" })],
  [/RFC3339|iso8601 Timestamp Format/, () => ({ format: "time" })],
  [/is an invalid ARN/, () => ({ format: "arn" })],
  [/must be base64-encoded/, () => ({ format: "base64" })],
  [/contains an invalid JSON/, () => ({ format: "json" })],
  [/to contain a valid IPv4 address/, () => ({ format: "ipv4" })],
  [/to contain a valid IPv6 address/, () => ({ format: "ipv6" })],
  [/^for 10\.0\.0\.0\/8: .*is not a valid (?:IPv6 )?CIDR block/s, () => ({ format: "ipv6-cidr" })],
  [/^for 10\.0\.0\.0\/8: .*valid IPv6 CIDR that represents/s, () => ({ format: "ipv6-cidr" })],
  [
    /is not a valid (?:IPv[46] )?CIDR block|valid IPv[46] CIDR that represents|contain a valid Value, got: .* invalid CIDR/,
    () => ({ format: "cidr" }),
  ],
];

/** Limits of an argument, read from the messages with which the provider refuses wrong values; undefined if they show none. */
export function limitsIn(messages: readonly string[]): Limits | undefined {
  const found = messages.flatMap((message) => {
    for (const [pattern, limits] of PATTERNS) {
      const parts = pattern.exec(message);
      if (parts !== null) return [limits(...parts.slice(1))];
    }
    return [];
  });
  return found.length === 0 ? undefined : found.reduce(merged);
}

function merged(one: Limits, other: Limits): Limits {
  const length = narrower(one.length, other.length);
  const not = [...new Set([...(one.not ?? []), ...(other.not ?? [])])];
  return { ...one, ...other, ...(length && { length }), ...(not.length > 0 && { not }) };
}

function narrower(one: Range | undefined, other: Range | undefined): Range | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  return [one[0] ?? other[0], one[1] ?? other[1]];
}

/** The elements of a list as Go prints it: texts in quotes, or numbers. */
function choices(list = ""): (string | number)[] {
  const texts = [...list.matchAll(/"((?:[^"\\]|\\.)*)"/g)].map(([, text = ""]) => text);
  return texts.length > 0 ? texts : list.split(" ").map(Number);
}
