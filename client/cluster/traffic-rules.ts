/** The blocks and the maintenance of a cluster, as commands see them. */
import { PRODUCTION } from "../../lib/contracts/environment-format";
import { isInForce, mergedRules, type TrafficRule } from "../../lib/contracts/traffic-rules";
import { localTime } from "../terminal/past-time";
import { COMMAND } from "../terminal/print";
import { printable } from "../terminal/text";
import type { DeployedCluster } from "./deployed-cluster";
import { isInScope } from "./environment-scope";
import { mastersOf } from "./launcher";

/** `status` lists this many blocks. */
const SHOWN_BLOCKS = 5;

/** The rules on the masters that respond. */
export interface KnownRules {
  /** By the masters' clocks, in seconds since 1970. */
  readonly now: number;
  /** Also those that have ended, and those of other environments. */
  readonly all: readonly TrafficRule[];
  /** Those that apply to the command's environment. */
  readonly current: readonly TrafficRule[];
  /** The published TCP ports that a load balancer or a trusted proxy may be in front of. */
  readonly proxiedPorts: readonly number[];
}

/** @throws LauncherError if no master answers */
export async function queryRules(cluster: DeployedCluster): Promise<KnownRules> {
  const responses = await mastersOf(cluster).each("traffic-rules", {});
  const results = responses.flatMap(({ result }) => result ?? []);
  if (results.length === 0) throw responses[0]?.error ?? new Error("the cluster has no master");
  const now = Math.max(...results.map((one) => one.now));
  const all = mergedRules(
    results.flatMap(({ rules }) => rules),
    now,
  );
  const isOwn = ({ kind, target, environment }: TrafficRule): boolean =>
    kind === "block" ? [undefined, blockScope(cluster)].includes(environment) : isInScope(cluster, target);
  const current = all.filter((rule) => isInForce(rule, now) && isOwn(rule));
  return { now, all, current, proxiedPorts: results.flatMap((one) => one.proxiedPorts ?? []) };
}

/** The environment for whose routes the command's blocks are. Production's are for the whole cluster. */
export function blockScope({ scope }: DeployedCluster): string | undefined {
  return scope?.chosen === PRODUCTION ? undefined : scope?.chosen;
}

/** A rule in force, in a sentence. */
export function ruleText(rule: TrafficRule): string {
  const { kind, target, environment, allowed = [], successors, until, time, person } = rule;
  const parts = [
    target,
    successors && ` (now ${successors.join(", ")})`,
    kind === "block" ? " is blocked" : " is in maintenance",
    environment && ` in ${environment}`,
    until && ` until ${localTime(until)}`,
    allowed.length > 0 && `, except for ${allowed.join(", ")}`,
    ` (set at ${localTime(time)}${person ? ` by ${person}` : ""})`,
  ];
  return printable(parts.filter(Boolean).join(""));
}

/** The lines of `status`. */
export function ruleRemarks(rules: readonly TrafficRule[]): string[] {
  const blocks = rules.filter(({ kind }) => kind === "block");
  const more = blocks.length - SHOWN_BLOCKS;
  return [
    ...rules
      .filter(({ kind }) => kind === "maintenance")
      .map(
        (rule) => `${ruleText(rule)}; to end that: npx ${COMMAND} traffic maintenance ${rule.target} --end`,
      ),
    ...blocks.slice(-SHOWN_BLOCKS).map(ruleText),
    ...(more > 0 ? [`there are ${blocks.length} blocks; to list all: npx ${COMMAND} traffic`] : []),
  ];
}
