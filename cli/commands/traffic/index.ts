import { Command, Option } from "commander";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { isInScope } from "../../../client/cluster/environment-scope";
import { requestAny, mastersOf } from "../../../client/cluster/launcher";
import { newSignature } from "../../../client/cluster/releases/checkout";
import { recordChange } from "../../../client/cluster/releases/record";
import { declaredReplicas } from "../../../client/cluster/replicas";
import { serviceNames } from "../../../client/cluster/service-names";
import { queryRules, blockScope, type KnownRules, ruleText } from "../../../client/cluster/traffic-rules";
import { readDuration } from "../../../client/terminal/past-time";
import { COMMAND, print, warn } from "../../../client/terminal/print";
import type { Declaration } from "../../../machines/protocol/declaration-format";
import { bitsOf, contains, networkText } from "../../../lib/contracts/networks";
import {
  entrancesOf,
  extended,
  isInForce,
  keyOf,
  mergedRules,
  MOST_ALLOWED,
  MOST_RULES,
  type TrafficRule,
} from "../../../lib/contracts/traffic-rules";
import { clusterHelp } from "../../command-line/help";
import { parser, repeated } from "../../command-line/parsers";
import { hiddenClientGaps, hostPortGaps, ownProxyGaps } from "./gaps";
import { closedBy, movedLines, withoutServices } from "./maintenance";

interface TrafficOptions {
  /** In seconds. */
  readonly for?: number;
  readonly allow?: readonly string[];
  readonly end?: boolean;
  readonly json?: boolean;
}

type Subject = Pick<TrafficRule, "kind" | "target" | "environment">;

/** The rules and the services that the masters have. */
type Known = KnownRules & { readonly declared: readonly Declaration[] };

const BLOCK_SEC = 3_600;
const LONGEST_SEC = 365 * 86_400;

const NETWORK_RULE =
  "an address, or a network like 203.0.113.0/24 or 2001:db8::/64, of at most a /8 or an IPv6 /16";

const duration = parser("a length of time from 1s to 365d, like 30m, 2h or 7d", (text) => {
  const seconds = readDuration(text);
  return seconds && seconds <= LONGEST_SEC ? seconds : undefined;
});

const action = parser("block or maintenance; add --end to undo one, or leave it out to list all", (text) =>
  ["block", "maintenance"].find((one) => one === text),
);

const HELP = `
A blocked client gets status 403 from all routes. During maintenance, visitors
get 503 and the route's unavailablePage, while the service keeps running. Behind
a trusted proxy, routes go by the visitor's address. Published ports refuse the
same clients, and end their connections. The command names what stays open, such
as host ports.

Setting a block or maintenance again replaces its time and its --allow list.
Maintenance follows a route or a port to another service, as after a rename.
Both are gone when you lose all masters, or remove the cluster's last service.

--json prints an array with these fields for each one that holds:
  kind, target     block and a network, or maintenance and a service
  environment      present if a block is only for that environment
  allowed          the addresses and networks that may pass
  entrances        the routes and published ports that a maintenance follows
  successors       the new services that have taken them, as after a rename
  time, until      in seconds since 1970; until is absent if it has no end
  person           who set it

Examples:
  $ npx ${COMMAND} traffic block 203.0.113.7 --for 2h
  $ npx ${COMMAND} traffic maintenance web --allow 198.51.100.0/24
  $ npx ${COMMAND} traffic maintenance web --end
${clusterHelp("all routers have applied it", "a router has not confirmed it yet; the masters keep trying")}`;

export const command: Command = new Command("traffic")
  .description(
    "Block addresses, or turn maintenance on for services, at once and without a deploy. " +
      "Both outlast deploys and reboots. Without arguments, list them.",
  )
  .argument("[action]", "block or maintenance", action)
  .argument("[target...]", "addresses or networks to block; services or applications for maintenance")
  .option(
    "--for <time>",
    "like 30m or 7d (default: 1h for a block; maintenance lasts until you end it)",
    duration,
  )
  .option(
    "--allow <network>",
    "let an address or a network pass the maintenance; repeatable",
    repeated(parser(NETWORK_RULE, readNetwork)),
  )
  .addOption(new Option("--end", "end it instead").conflicts(["for", "allow"]))
  .option("--json", "print the list as JSON, for programs")
  .addHelpText("after", HELP)
  .action(async (kind: Subject["kind"] | undefined, typed: string[], options: TrafficOptions) => {
    checkArguments(kind, typed, options);
    const networks = kind === "block" ? typed.map(blockedNetwork) : [];
    const deployed = await cluster();
    const known = {
      ...(await queryRules(deployed)),
      declared: await requestAny(deployed, "declarations", {}),
    };
    if (kind === undefined) return list(known, options);
    const { subjects, gaps } =
      kind === "block"
        ? blocksOf(deployed, networks, known)
        : await maintenanceOf(deployed, typed, known, options);
    await change(deployed, subjects, known, options);
    if (!options.end) for (const gap of gaps) warn(`not covered: ${gap}`);
  });

function checkArguments(kind: string | undefined, typed: readonly string[], options: TrafficOptions): void {
  if (kind === undefined && (options.for ?? options.allow ?? options.end) !== undefined)
    throw new Error("--for, --allow and --end need block or maintenance");
  if (kind === undefined) return;
  if (typed.length === 0) throw new Error(`${kind} needs ${kind === "block" ? "an address" : "a service"}`);
  if (options.json) throw new Error("--json is for the list, which has no arguments");
  if (kind === "block" && options.allow) throw new Error("--allow is for maintenance");
  if ((options.allow?.length ?? 0) > MOST_ALLOWED)
    throw new Error(`--allow takes at most ${MOST_ALLOWED} networks, got ${options.allow?.length}`);
}

/** A typo in its length must not concern everyone. IPv6 addresses that begin with 0 only stand for IPv4 addresses. */
function readNetwork(text: string): string | undefined {
  const bits = bitsOf(text);
  return bits !== undefined && /^(?:4.{8}|6(?!0{16}).{16})/.test(bits) ? networkText(bits) : undefined;
}

function blockedNetwork(text: string): string {
  const network = readNetwork(text);
  if (network === undefined) throw new Error(`block needs ${NETWORK_RULE}, got ${JSON.stringify(text)}`);
  return network;
}

function list({ current, declared }: Known, { json }: TrafficOptions): void {
  const lines = current.flatMap((rule) => [ruleText(rule), ...movedLines(rule, declared)]);
  print(json ? JSON.stringify(current) : lines.join("\n") || "nothing is blocked or in maintenance");
}

/** The rules to change, and the ways that they leave open. */
interface Chosen {
  readonly subjects: readonly Subject[];
  readonly gaps: readonly string[];
}

function blocksOf(deployed: DeployedCluster, networks: readonly string[], known: Known): Chosen {
  const environment = blockScope(deployed);
  const services = known.declared.filter(
    ({ name }) => environment === undefined || isInScope(deployed, name),
  );
  return {
    subjects: [...new Set(networks)].map((target) => ({ kind: "block", target, environment })),
    gaps: [...hostPortGaps(services), ...hiddenClientGaps(services, known.proxiedPorts)],
  };
}

/** The maintenance of a service that was removed can still be ended. */
async function maintenanceOf(
  deployed: DeployedCluster,
  typed: readonly string[],
  { current, declared }: Known,
  { end }: TrafficOptions,
): Promise<Chosen> {
  const closed = current.filter(({ kind }) => end && kind === "maintenance").map(({ target }) => target);
  const names = serviceNames(typed, [...(await declaredReplicas(deployed)), ...closed]);
  const named = declared.filter(({ name }) => names.includes(name));
  const served = named.filter(({ routes }) => entrancesOf(routes).length > 0).map(({ name }) => name);
  const applications = new Set(named.flatMap(({ spec }) => spec?.application ?? []));
  const open = declared.filter(
    (one) =>
      applications.has(one.spec?.application ?? "") &&
      !names.includes(one.name) &&
      current.every((rule) => closedBy(rule, one).length === 0),
  );
  const gaps = [...hostPortGaps(named), ...ownProxyGaps(open, names)];
  const targets = names.filter((name) => closed.includes(name) || served.includes(name));
  if (targets.length > 0)
    return { subjects: targets.map((target) => ({ kind: "maintenance", target })), gaps };
  const reasons = gaps.map((gap) => `\nnot covered: ${gap}`).join("");
  throw new Error(
    `maintenance needs a service with routes or published ports, got ${names.join(", ")}${reasons}`,
  );
}

async function change(
  deployed: DeployedCluster,
  subjects: readonly Subject[],
  { now, all, current, declared }: Known,
  options: TrafficOptions,
): Promise<void> {
  const by = newSignature();
  const earlier = new Map(all.map((rule) => [keyOf(rule), rule]));
  const rules = subjects.map((subject): TrafficRule => {
    const before = earlier.get(keyOf(subject));
    const time = Math.max(Math.floor(now), (before?.time ?? 0) + 1);
    const seconds = options.for ?? (subject.kind === "block" ? BLOCK_SEC : undefined);
    const until = seconds && Math.ceil(now) + seconds;
    // Also if it is not in force: a master that has not answered may know better.
    if (options.end) return { ...subject, time, until: before?.until ?? until, isEnded: true };
    const allowed = options.allow && [...new Set(options.allow)];
    const rule = { ...subject, allowed, time, until, person: by.person };
    return before && isInForce(before, now) ? extended(rule, before) : rule;
  });
  const names = subjects.filter(({ kind }) => kind === "maintenance").map(({ target }) => target);
  const inForce = mergedRules([...all, ...rules], now).filter((rule) => isInForce(rule, now));
  if (!options.end && inForce.length > MOST_RULES)
    throw new Error(
      `a cluster takes at most ${MOST_RULES} blocks, got ${inForce.length}; block networks instead`,
    );
  const { missed } = await mastersOf(deployed).all("add-traffic-rules", {
    rules: [...rules, ...withoutServices(names, current, declared)],
  });
  if (missed.length > 0) warn(`not reached: ${missed.join(", ")}; the other masters will pass the change on`);
  const late = await mastersOf(deployed).any("late-routers", {});
  const wasInForce = (rule: TrafficRule): boolean =>
    current.some((one) => keyOf(one) === keyOf(rule)) ||
    withoutServices([rule.target], current, declared).length > 0;
  for (const rule of rules) print(options.end ? endText(rule, wasInForce(rule)) : ruleText(rule));
  if (options.end)
    for (const rule of overlapping(subjects, current)) warn(`another block remains: ${ruleText(rule)}`);
  if (names.length > 0)
    await recordChange(deployed, { action: "maintenance", names, detail: options.end ? "off" : "on", by });
  if (late.length === 0) return;
  warn(
    `these routers have not confirmed it yet: ${late.map((one) => machineName(deployed, one)).join(", ")}; see npx ${COMMAND} status`,
  );
  process.exitCode = 1;
}

/** The other blocks that share an address with these. */
function overlapping(ended: readonly Subject[], rules: readonly TrafficRule[]): TrafficRule[] {
  const keys = new Set(ended.map(keyOf));
  const overlaps = ({ target }: Subject) =>
    ended.some((one) => contains(target, one.target) || contains(one.target, target));
  return rules.filter((rule) => !keys.has(keyOf(rule)) && overlaps(rule));
}

function endText({ kind, target, environment }: TrafficRule, wasInForce: boolean): string {
  const what = `${kind} of ${target}${environment ? ` in ${environment}` : ""}`;
  return wasInForce ? `the ${what} has ended` : `there was no ${what}`;
}
