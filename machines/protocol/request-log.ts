/** The routers' log of requests, and the way in which the command `requests` searches it. */
import type { EnvironmentsRecord } from "../../lib/contracts/environment-format";

/** The log's folder on an agent. Each file is named after the time of its first line, in milliseconds. */
export const LOG_FOLDER = "/var/lib/cdktf-mesos/router/requests";

/** The file in that folder with a list of `Gap`s, the oldest first. */
export const GAPS_FILE = "gaps.json";

/** A period in which lines could not be written, in milliseconds since 1970. */
export type Gap = readonly [since: number, until: number];

/** The defaults of its limits on each agent. */
export const [LOG_DAYS, LOG_MIB] = [7, 500];

/** The task and the visitor get the id of a request in this header. */
export const REQUEST_ID_HEADER = "X-Request-Id";

const CLIENT = "client";

/** The fields of a line, in their order. Each is written as `NAME=VALUE`, with `-` if it is unknown. */
export const FIELDS = [
  ...["time", "service", "replica", "release", "commit", CLIENT],
  ...["status", "bytes", "ms", "id", "method", "path", "host"],
] as const;

/** The name of a field. */
export type Field = (typeof FIELDS)[number];

/** The values of a line. */
export type LoggedRequest = Readonly<Record<Field, string>>;

/** A value has no blanks, and nothing that could control a terminal. */
const LINE = new RegExp(`^${FIELDS.map((name) => `${name}=([!-~]+)`).join(" ")}$`);

/** Undefined for a damaged line. */
export function parseLine(line: string): LoggedRequest | undefined {
  const match = LINE.exec(line);
  return match
    ? (Object.fromEntries(FIELDS.map((name, at) => [name, match[at + 1]])) as LoggedRequest)
    : undefined;
}

/** A longer path is cut. */
const PATH_LENGTH = 200;

/** Shorter parts of a path are too easy to guess to be tokens. */
const TOKEN_LENGTH = 10;

/** Such as `users`, `getUserName`, `oauth2`, `2026`, or letters beyond ASCII. */
const WORD =
  /^(?:(?:[A-Z]?[a-z]{1,15}(?:[A-Z][a-z]{2,15}){0,4}|[A-Z]{1,7})?\d{0,2}|\d{1,8}|(?:[a-zA-Z]{0,8}%[89A-Fa-f]\w)+[a-z]{0,8})$/;

/** A pattern for most of the paths that `maskedPath` leaves as they are. A blank must follow. No part fits both choices, so it fails quickly. */
export const PLAIN_PATH = String.raw`(?=\S{1,${PATH_LENGTH}} )(?:/(?:[\w.-]{0,${TOKEN_LENGTH - 1}}|(?=[\w.-]{${TOKEN_LENGTH}})[a-z]{1,15}(?:[-_.][a-z]{1,15})*))+`;

/**
 * A path as the log has it: without its query and parameters, and with `*` for each part that may be a secret. That is a part with `=`,
 * `:` or `@`, and a long one that does not consist of words.
 */
export function maskedPath(path: string): string {
  const parts = path
    .replace(/(?:[?#;]|%3[fb]|%23)[^]*/i, "")
    .split("/")
    .map((part) => (/[^!-~]|[=:@]|%(?:25)?(?:3[da]|40)/i.test(part) || isToken(part) ? "*" : part));
  return parts.join("/").slice(0, PATH_LENGTH) || "-";
}

function isToken(part: string): boolean {
  return part.length >= TOKEN_LENGTH && !part.split(/[-_.+]|%20/).every((word) => WORD.test(word));
}

/** The fields by which requests can be counted. */
export const GROUPINGS = [
  CLIENT,
  "path",
  "host",
  "status",
  "service",
  "replica",
  "release",
  "minute",
] as const;

/** One of them. */
export type Grouping = (typeof GROUPINGS)[number];

/** A search on an agent. A request must meet all conditions that are present. */
export interface Query {
  readonly services?: readonly string[];
  /** The environment whose services count. Requests without a route count as production's. */
  readonly scope?: Pick<EnvironmentsRecord, "names" | "chosen">;
  /** In milliseconds since 1970. `until` is the first that does not count. */
  readonly since?: number;
  readonly until?: number;
  /** The first digits of each status, like `5` or `404`. */
  readonly statuses?: readonly string[];
  /** The beginning of the masked path. */
  readonly path?: string;
  /** An address or a network, as from `networkText`. */
  readonly client?: string;
  readonly leastMs?: number;
  readonly id?: string;
  /** The number of last lines. Without it, the answer is a summary. */
  readonly tail?: number;
  /** Whether further answers follow with new lines, until the input ends. */
  readonly follows?: boolean;
  readonly top?: Grouping;
}

/** Numbers of requests, and of those with a status from 500. */
export type Counts = [requests: number, errors: number];

/** A line of JSON from an agent. */
export interface Found {
  /** The oldest first. */
  readonly lines?: readonly string[];
  readonly summary?: {
    readonly counts: Counts;
    /** The number of requests for each duration in milliseconds, without WebSockets. */
    readonly durations: readonly (readonly [ms: number, requests: number])[];
    /** The most frequent values of `top`. That of a release has its id, a blank and its commit. */
    readonly groups: readonly (readonly [value: string, counts: Counts])[];
  };
  /** Those in the period of this answer. */
  readonly gaps?: readonly Gap[];
  /** Only present if the agent has no log, as when it is turned off. */
  readonly isOff?: true;
}
