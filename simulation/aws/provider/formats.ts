import { isIPv4, isIPv6 } from "node:net";
import { isObject, parsed } from "../../../lib/contracts/attempt";

import { formatCidr, parseCidr } from "../../../lib/contracts/ipv4";

/** A format that the real provider wants a text to have. */
export type Format =
  "arn" | "base64" | "cidr" | "duration" | "integer" | "ipv4" | "ipv6" | "ipv6-cidr" | "json" | "time";

interface FormatCheck {
  /** Its name in messages. */
  readonly name: string;
  fits(value: string): boolean;
  /** The value that was probably meant. */
  meant?(value: string): string | undefined;
}

const FORMATS: Readonly<Record<Format, FormatCheck>> = {
  arn: { name: "an ARN", fits: (value) => value === "" || /^arn:[^:]+:[^:]+:[^:]*:[^:]*:./.test(value) },
  base64: {
    name: "base64 text",
    fits: (value) => value.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(value),
  },
  cidr: {
    name: "an IPv4 CIDR block",
    fits: (value) => firstOfNetwork(value) === value,
    meant: firstOfNetwork,
  },
  duration: {
    name: "a duration like 10m",
    fits: (value) => /^([-+]?(\d+\.?\d*|\.\d+)(ns|us|µs|ms|s|m|h))+$|^0$/.test(value),
  },
  integer: { name: "an integer", fits: (value) => /^([-+]?\d+)?$/.test(value) },
  ipv4: { name: "an IPv4 address", fits: isIPv4 },
  ipv6: { name: "an IPv6 address", fits: isIPv6 },
  "ipv6-cidr": {
    name: "an IPv6 CIDR block",
    fits: (value) => /^[^/]+\/\d+$/.test(value) && isIPv6(value.split("/")[0] ?? ""),
  },
  json: { name: "a JSON object", fits: (value) => isObject(parsed(value)) },
  time: {
    name: "a time like 2030-01-31T12:00:00Z",
    fits: (value) => /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(Z|[-+]\d\d:\d\d)$/.test(value),
  },
};

/** The expected format, for a message; undefined if the text has it. A second line names the value that was probably meant. */
export function formatProblem(value: string, format: Format): string | undefined {
  const { name, fits, meant } = FORMATS[format];
  if (fits(value)) return undefined;
  const better = meant?.(value);
  return `to be ${name}${better === undefined ? "" : `\ndid you mean ${JSON.stringify(better)}?`}`;
}

/** The network of an address, written with its first address. */
function firstOfNetwork(value: string): string | undefined {
  const cidr = parseCidr(value);
  return cidr && formatCidr(cidr);
}
