/**
 * The rules of each container, and the files in which they travel if the agent or the launcher knows no feed. Their format never changes.
 *
 * - `index` has `STAMP PAUSE` in its first line: a number that keeps changing while the launcher publishes, and the seconds between two
 *   requests of an agent. Then it has `AGENT HASH` for each agent.
 * - `AGENT` has `HASH ADDRESS…` in its first line, with the addresses of all agents. Then it has `CONTAINER SERVICE NETWORK RULES` for
 *   each container, where `NETWORK` is `host` or `weave`. Its last line is a dot.
 */
import { createHash } from "crypto";
import { groupBy } from "../model/view";
import { isOnHost, type Member } from "./members";
import { addressesOf, type Permissions, permissionsOf } from "./permissions";
import type { Policies } from "./policies";
import { rulesOf } from "./rules";

/** Name of the folder at `/assets` of the masters. */
export const RULES_ASSET = "cdktf-mesos-protection";

/** The shortest pause of an agent. It grows when all agents together would ask more often than this: a request on an open connection costs Mesos up to 1 ms. */
const PAUSE_SEC = 0.25;
const REQUESTS_PER_SEC = 300;

export interface RuleFile {
  readonly hash: string;
  readonly text: string;
}

export interface ContainerRules {
  readonly service: string;
  readonly isOnHost: boolean;
  /** Empty if it needs none. */
  readonly rules: string;
}

/** Gives the rules of each of these members. */
export function containerRules(
  members: readonly Member[],
  policies: Policies,
): (one: Member) => ContainerRules {
  const [permissions, addresses] = [permissionsOf(members, policies), addressesOf(members, policies)];
  const replicas = groupBy(members, ({ service }) => service);
  // Replicas share their permissions, which cost much if they are many.
  const shared = new Map<string, Permissions>();
  return (one) => {
    const { service } = one;
    const own = shared.get(service) ?? permissions(service);
    if (replicas.get(service)?.length !== 1) shared.set(service, own);
    return { service, isOnHost: isOnHost(one), rules: rulesOf(one, own, addresses) };
  };
}

/**
 * The files of agents by their addresses, one at a time: together they can have many megabytes.
 *
 * @param readers the agents that need one
 */
export function* ruleFiles(
  agents: readonly string[],
  members: readonly Member[],
  policies: Policies,
  readers = agents,
): Generator<[string, RuleFile]> {
  if (readers.length === 0) return;
  const rulesFor = containerRules(members, policies);
  const lineOf = (one: Member): string =>
    `${one.container} ${one.service} ${isOnHost(one) ? "host" : "weave"} ${rulesFor(one).rules}`;
  const byAgent = groupBy(members, ({ agent }) => agent);
  const all = [...agents].sort().join(" ");
  for (const agent of readers) {
    const body = [all, ...(byAgent.get(agent) ?? []).map(lineOf).sort(), ".\n"].join("\n");
    const hash = createHash("sha256").update(body).digest("hex").slice(0, 16);
    yield [agent, { hash, text: `${hash} ${body}` }];
  }
}

/** The pause between two requests of an agent, in a cluster with this many. It has steps, because agents connect again when it changes. */
export function pauseSec(agents: number): number {
  return Math.max(PAUSE_SEC, Math.ceil((10 * agents) / REQUESTS_PER_SEC) / 10);
}

export function indexText(stamp: number, files: ReadonlyMap<string, Pick<RuleFile, "hash">>): string {
  const lines = [...files].map(([agent, { hash }]) => `${agent} ${hash}\n`);
  return `${Math.floor(stamp * 1000)} ${pauseSec(files.size)}\n${lines.join("")}`;
}
