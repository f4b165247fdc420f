/** Answers whether one task can reach another, why, and what to declare if it cannot. */
import {
  accessAdvice,
  accessFor,
  hasAccess,
  linkAdvice,
  type Outcome,
  outcomeOf,
} from "../../../lib/contracts/policy-advice";
import type { PolicyLink } from "../../../lib/contracts/policy-format";
import { DNS_PORT } from "../../../lib/contracts/ports";
import type { Cluster, Member } from "../clusters";
import { MACHINES, titleOf } from "./task-list";

/** A port; without a number, any port. */
interface Port {
  readonly protocol: PolicyLink["protocol"];
  readonly port?: number;
}

/** The other end of a question: a task or `machines`. */
export interface Target extends Port {
  readonly name: string;
}

export interface PortResult {
  readonly outcome: Outcome;
  /** The outcome, and indented lines with the fix. */
  readonly lines: readonly string[];
}

const OUTCOME_TEXTS: Readonly<Record<Outcome, string>> = {
  allowed: "is allowed",
  reported: "passes, but is reported",
  dropped: "is dropped",
};

/** Number of names that an error lists. */
const MOST_NAMES = 20;

/**
 * The clusters that have all of these tasks or jobs.
 *
 * @throws Error if there is none
 */
export function clustersWith(clusters: readonly Cluster[], names: readonly string[]): Cluster[] {
  const all = [...new Set(clusters.flatMap(({ members }) => members.map(({ name }) => name)))].sort();
  const wanted = names.filter((name) => name !== MACHINES || all.includes(name));
  const unknown = wanted.find((name) => !all.includes(name));
  if (unknown !== undefined) {
    const similar = all.filter((name) => name.includes(unknown));
    const known = similar.length > 0 ? similar : all;
    const list = `${known.slice(0, MOST_NAMES).join(", ") || "none"}${known.length > MOST_NAMES ? ", …" : ""}`;
    throw new Error(
      `there is no task or job ${JSON.stringify(unknown)}; ${similar.length > 0 ? "similar names" : "the stacks have"}: ${list}`,
    );
  }
  const found = clusters.filter(({ members }) =>
    wanted.every((name) => members.some((one) => one.name === name)),
  );
  if (found.length > 0) return found;
  throw new Error(
    `${wanted.join(" and ")} are on different clusters, which no link connects; use a route or a published port`,
  );
}

/**
 * A result for the port of the target. If it names none, one for each port of that task.
 *
 * @throws Error if the cluster lacks the first task
 */
export function resultsFromTask(
  { members, closedPorts = [] }: Cluster,
  name: string,
  target: Target,
): PortResult[] {
  const [from, to] = [name, target.name].map((wanted) => members.find((one) => one.name === wanted));
  if (from === undefined) throw new Error(`--from must name a task or a job, got ${JSON.stringify(name)}`);
  if (to === undefined) return [withClosedPorts(from, target, closedPorts)];
  return portsOf(from, to, target).map((port) => toTask(from, to, port));
}

function portsOf(from: Member, to: Member, target: Port): Port[] {
  if (target.port !== undefined) return [target];
  const linked = (from.policy.links ?? []).filter((link) => link.to === to.name);
  const others = (to.task?.ports ?? [])
    .filter((port) => !linked.some((link) => link.protocol === "tcp" && link.port === port))
    .map((port) => ({ protocol: "tcp", port }) as const);
  return linked.length + others.length === 0 ? [target] : [...linked, ...others];
}

function toTask(from: Member, to: Member, { protocol, port }: Port): PortResult {
  const result = resultMaker(from, titleOf(to), { protocol, port });
  const { links = [], networks = [] } = from.policy;
  if (links.some((link) => link.to === to.name && link.protocol === protocol && link.port === port))
    return result("allowed", `${from.name} links to it`);
  const network = networks.find((one) => to.policy.networks?.includes(one));
  if (network !== undefined) return result("allowed", `both are on the network ${network}`);

  const isOnAgent = (to.task?.hostPorts ?? []).length > 0;
  const outcome = outcomeOf(from.policy, to.policy, isOnAgent ? (port ?? 0) : undefined);
  if (outcome === "allowed") return result(outcome, `${to.name} is not protected`);
  const advice = linkAdvice(
    { ...from.policy, stack: from.stack },
    { ...to.policy, stack: to.stack },
    { to: to.name, protocol, port },
  );
  const isDeclared = protocol === "udp" || (port !== undefined && to.task?.ports.includes(port) === true);
  const ports = to.policy.origin?.composeName === undefined ? "its ports" : "its expose in the Compose file";
  const leaves = outcomeOf(from.policy, {}, port ?? 0) !== "dropped";
  return result(
    outcome,
    `${guardOf(from, to, outcome, isOnAgent)}, and ${from.name} has no link to ${port === undefined ? "it" : "that port"}`,
    `fix for ${from.name}: ${advice}`,
    ...(isDeclared
      ? []
      : [`fix for ${to.name}: add ${port ?? "PORT"} to ${ports}, because a link must name a declared port`]),
    ...(isOnAgent && leaves
      ? ["this holds on the same agent; between agents, their firewall decides who reaches hostPorts"]
      : []),
  );
}

/** Which of the two tasks refuses a connection, and why. */
function guardOf(from: Member, to: Member, outcome: Outcome, isOnAgent: boolean): string {
  const [mode, state] = outcome === "dropped" ? ["enforce", "is protected"] : ["report", "only reports"];
  if (to.policy.mode === mode) return `${to.name} ${state}`;
  return `${from.name} ${state}, ${to.name} ${isOnAgent ? "listens on its agent" : "is part of the cluster"}`;
}

function withClosedPorts(from: Member, target: Port, closed: readonly number[]): PortResult {
  const why = "the masters run tasks, so their own ports are closed to all tasks";
  if (target.protocol === "tcp" && closed.includes(target.port ?? 0))
    return resultMaker(from, MACHINES, target)("dropped", why);
  const result = toMachines(from, target);
  if (target.port !== undefined || closed.length === 0) return result;
  return { ...result, lines: [...result.lines, `  ${why}: tcp ${closed.join(", ")}`] };
}

function toMachines(from: Member, { protocol, port }: Port): PortResult {
  const result = resultMaker(from, MACHINES, { protocol, port });
  const { policy, name } = from;
  if (policy.mode === undefined) return result("allowed", `${name} is not protected`);
  if (port === DNS_PORT) return result("allowed", "every task may use DNS");
  const number = protocol === "tcp" ? (port ?? 0) : 0;
  if (hasAccess(policy, number)) return result("allowed", `the clusterAccess of ${name} opens it`);
  return result(
    policy.mode === "enforce" ? "dropped" : "reported",
    `the clusterAccess of ${name} does not open ${port === undefined ? "all ports" : "it"}`,
    `fix for ${name}: ${accessAdvice(policy, accessFor(number))}`,
  );
}

function resultMaker(from: Member, to: string, { protocol, port }: Port) {
  const way = `${titleOf(from)} > ${to}: ${port === undefined ? "any port" : `${protocol} ${port}`}`;
  return (outcome: Outcome, why: string, ...details: string[]): PortResult => ({
    outcome,
    lines: [`${way} ${OUTCOME_TEXTS[outcome]}: ${why}`, ...details.map((line) => `  ${line}`)],
  });
}
