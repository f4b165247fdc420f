import { Command, Option } from "commander";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { historyInScope } from "../../../client/cluster/environment-scope";
import { mastersOf } from "../../../client/cluster/launcher";
import { declaredReplicas } from "../../../client/cluster/replicas";
import { serviceNames } from "../../../client/cluster/service-names";
import { COMMAND, print, warn } from "../../../client/terminal/print";
import { bitsOf, networkText } from "../../../lib/contracts/networks";
import type { History } from "../../../lib/contracts/release-format";
import { mergedHistory, versionsIn } from "../../../machines/protocol/release-history";
import {
  type Found,
  type Grouping,
  GROUPINGS,
  type LoggedRequest,
  maskedPath,
  parseLine,
  type Query,
} from "../../../machines/protocol/request-log";
import { clusterHelp } from "../../command-line/help";
import { numberParser, parser, pastTime } from "../../command-line/parsers";
import { checkPeriod } from "../../command-line/period";
import { queryAgents } from "./query-agents";
import { type Releases, requestJson, requestLine, totalsLines, totalsOf } from "./report";

/** Times are in seconds since 1970. */
interface RequestsOptions extends Pick<Query, "since" | "until" | "path" | "client" | "id" | "tail"> {
  readonly status?: readonly string[];
  readonly slower?: number;
  readonly follow?: boolean;
  readonly summary?: boolean;
  readonly top?: Grouping;
  readonly json?: boolean;
}

/** The default of `--tail` for lines, for lines with `--since`, and for rows; and its limit. */
const TAIL = { lines: 100, since: 10_000, rows: 20, most: 100_000 };

const statuses = parser("a list of statuses, like 404 or 5xx,429", (text) =>
  /^(?:[1-5](?:\d\d|xx)(?:,(?=.)|$))+$/i.test(text) ? text.replace(/x/gi, "").split(",") : undefined,
);
// Browsers encode blanks and letters beyond ASCII.
const path = parser("a path that begins with /", (text) =>
  text.startsWith("/") ? maskedPath(text.replace(/[^!-~]+/g, encodeURIComponent)) : undefined,
);
const client = parser("an address, or a network like 203.0.113.0/24", (text) => {
  const bits = bitsOf(text);
  return bits && networkText(bits);
});
const duration = parser("a duration, like 500ms or 2s", (text) => {
  const [, amount, unit] = /^(\d{1,7}(?:\.\d{1,3})?)(ms|s)$/.exec(text) ?? [];
  return amount === undefined ? undefined : Math.round(Number(amount) * (unit === "s" ? 1000 : 1));
});
const id = parser("the value of X-Request-Id", (text) => /^[\da-f-]{36}$/.exec(text.toLowerCase())?.[0]);
const count = numberParser(`a whole number up to ${TAIL.most}`, /^\d{1,6}$/, 0, TAIL.most);

const HELP = `
A time is like 14:05, 2026-12-21T14:05 or 2h (ago), in local time. A line has
the time at which the answer ended, the client, status, duration, size, request,
replica, release and id. A release is shown by its commit, or else by its time,
as in releases. Paths have no query, and * for parts that may be secrets.

--json prints a line for each request, with null for what is unknown:
  time             in seconds since 1970
  client, host, method, path, status, service, replica, id
  bytes, ms        the size of the answer with its headers, and the duration
  release, commit  the id in releases --json, and the short commit

With --summary or --top, it prints requests, errors (5xx), ms (p50, p90, p95,
p99 and max) and top, whose entries have value, requests and errors.

Examples:
  $ npx ${COMMAND} requests web --follow
  $ npx ${COMMAND} requests --since 14:00 --until 14:10 --status 5xx
  $ npx ${COMMAND} requests --since 1h --path /login --top client
${clusterHelp("all agents answered", "the requests of an agent are missing, or its log has a gap in that period")}`;

export const command: Command = new Command("requests")
  .description("Search or follow the routers' log of web requests, over all agents.")
  .argument("[service...]", "or applications (default: all, and requests without a route)")
  .addOption(new Option("-f, --follow", "keep printing new requests").conflicts(["until", "summary", "top"]))
  .option("--since <time>", "leave out earlier requests", pastTime)
  .option("--until <time>", "leave out later requests", pastTime)
  .option("--status <list>", "only these statuses, like 5xx,429", statuses)
  .option("--path <beginning>", "only paths that begin like this", path)
  .option("--client <network>", "only this address or network", client)
  .option("--slower <duration>", "only those that took at least this long, like 500ms", duration)
  .option("--id <id>", "only the request with this X-Request-Id", id)
  .option("--summary", "print their number, errors and percentiles instead")
  .addOption(new Option("--top <field>", "the same, with the most frequent values").choices(GROUPINGS))
  .option(
    "-n, --tail <number>",
    `the number of last requests (default: ${TAIL.lines}; ${TAIL.since} with --since), or of rows for --top (${TAIL.rows})`,
    count,
  )
  .option("--json", "print JSON, for programs")
  .addHelpText("after", HELP)
  .action(async (typed: string[], options: RequestsOptions) => {
    if (options.path?.includes("*"))
      warn(`searching for ${options.path}, where * is no wildcard, but a part that the log hides`);
    const deployed = await cluster();
    const history = await fetchHistory(deployed);
    const releases = new Map(history.releases.map((release) => [release.id, release]));
    const query = {
      ...conditionsOf(options),
      services: await namesOf(deployed, typed, history),
      scope: deployed.scope,
    };
    await (options.summary || options.top ? summarize : list)(deployed, query, options, releases);
  });
checkPeriod(command);

function conditionsOf({ since, until, status, path, client, slower, id }: RequestsOptions): Query {
  // Lines show whole seconds, so `--until` includes its own.
  const times = { since: since && since * 1000, until: until === undefined ? undefined : (until + 1) * 1000 };
  return { ...times, statuses: status, path, client, leastMs: slower, id };
}

/** It is empty if no master answers. The log is needed most when the cluster has trouble. */
async function fetchHistory(deployed: DeployedCluster): Promise<History> {
  const responses = await mastersOf(deployed).each("releases", {});
  return historyInScope(deployed, mergedHistory(responses.flatMap(({ result }) => result ?? [])));
}

/** The history also has services that were removed. Without a master, only full names work. */
async function namesOf(
  deployed: DeployedCluster,
  typed: string[],
  history: History,
): Promise<string[] | undefined> {
  if (typed.length === 0) return undefined;
  const replicas = await declaredReplicas(deployed).catch(({ message }: Error) => {
    if (!typed.every((name) => /^[a-z0-9-]+$/.test(name))) throw new Error(message);
    warn(`only full names of services work, because ${message}`);
    return typed;
  });
  const former = versionsIn(history).map(({ name, application }) => ({ service: name, application }));
  return serviceNames(typed, [...replicas, ...former]);
}

function summarize(deployed: DeployedCluster, query: Query, options: RequestsOptions, releases: Releases) {
  const { top, tail = TAIL.rows, json } = options;
  const show = (responses: readonly Found[]): void => {
    const totals = totalsOf(responses, top, tail);
    print(json ? JSON.stringify(totals) : totalsLines(totals, top, releases).join("\n"));
  };
  return queryAgents(deployed, { ...query, top }, show, () => undefined);
}

function list(deployed: DeployedCluster, query: Query, options: RequestsOptions, releases: Releases) {
  const { follow, json, since, tail = since === undefined ? TAIL.lines : TAIL.since } = options;
  const show = (requests: readonly LoggedRequest[]): void => {
    if (requests.length > 0)
      print(requests.map((one) => (json ? requestJson(one) : requestLine(one, releases))).join("\n"));
  };
  const showFirst = (responses: readonly Found[]): void => {
    const all = requestsIn(responses);
    if (all.length > tail && options.tail === undefined && !follow)
      warn(`these are the last ${tail}; for more, add --tail, or --summary to count all`);
    if (all.length === 0 && !follow) warn("no requests");
    show(all.slice(Math.max(0, all.length - tail)));
  };
  // Ctrl-C is the normal way to end it.
  if (follow) for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(0));
  // One more shows whether any are left out.
  return queryAgents(deployed, { ...query, tail: tail + 1, follows: follow }, showFirst, (one) =>
    show(requestsIn([one])),
  );
}

function requestsIn(responses: readonly Found[]): LoggedRequest[] {
  const all = responses.flatMap(({ lines = [] }) => lines).flatMap((line) => parseLine(line) ?? []);
  return all.sort((one, other) => Number(one.time > other.time) - Number(one.time < other.time));
}
