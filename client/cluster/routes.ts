import { admittedBy, NOBODY } from "../../lib/contracts/exposure";
import { CERTIFICATE_DAYS } from "../../lib/contracts/router";
import { COMMAND } from "../terminal/print";
import { milliseconds, textTable } from "../terminal/text";
import type { DeployedCluster } from "./deployed-cluster";
import { type ClusterMachines, machineName } from "./machine-names";
import { isInScope } from "./environment-scope";
import { networksText, type PortState } from "./published-ports";
import type { ReplicaStatus } from "./replicas";
import { onEach } from "./ssh/run";
import { MAX_QUERIED_AGENTS } from "./volumes/volume-states";

/** A route as routers report it. The fields have the same names in `status --json`. */
export interface RouteState {
  /** Host name and path. */
  readonly route: string;
  readonly task: string;
  /** `automatic`, `own` or `none`. */
  readonly certificate: string;
  /** When its certificate expires, in seconds since 1970; null without one. */
  readonly certificateEnd: number | null;
  /** Its guards on the routers, which after a rollback may be those of both versions. An older router reports none. */
  readonly hasPassword?: boolean;
  readonly hasRateLimit?: boolean;
  /** The only networks that it admits; null if it admits all that the cluster does. */
  readonly cidrs?: readonly string[] | null;
  /** Number of responses since the last reload, by their class, like `2xx`. */
  readonly responses: Readonly<Record<string, number>>;
  /** Time until the task begins to answer: the average of the last requests, and the longest since the last reload. */
  readonly averageMs: number;
  readonly longestMs: number;
}

/** The output of `router-status` on an agent or on a master. */
export interface RouterReport {
  readonly host: string;
  readonly running?: boolean;
  readonly routes?: readonly RouteState[];
  readonly ports?: readonly PortState[];
  /** Addresses at which it serves IPv6 visitors; absent if there are none. */
  readonly ipv6Addresses?: readonly string[];
  readonly uncertified?: readonly { readonly host: string; readonly reason: string }[];
}

const ROUTER_STATUS = "sudo /opt/cdktf-mesos/router/bin/router-status";

/** Asks the routers and the masters, if any replica has routes. Machines that do not answer are left out. */
export async function queryRouters(
  cluster: DeployedCluster,
  replicas: readonly ReplicaStatus[],
): Promise<RouterReport[]> {
  return replicas.some(({ routed }) => routed) ? routerReports(cluster) : [];
}

/** Asks the routers and the masters. Machines that do not answer are left out. */
export async function routerReports(cluster: DeployedCluster): Promise<RouterReport[]> {
  const hosts = new Set([...cluster.agents.slice(0, MAX_QUERIED_AGENTS), ...cluster.masters]);
  return (await onEach(cluster, [...hosts], ROUTER_STATUS)).flatMap(({ host, status, stdout }) =>
    status === 0 ? inScope(cluster, { ...(JSON.parse(stdout) as object), host }) : [],
  );
}

function inScope(cluster: DeployedCluster, report: RouterReport): RouterReport {
  if (cluster.scope === undefined) return report;
  const isOwn = ({ task }: { readonly task: string }) => isInScope(cluster, task);
  return { ...report, routes: report.routes?.filter(isOwn), ports: report.ports?.filter(isOwn) };
}

/** The addresses at which the routers serve IPv6 visitors. */
export function ipv6Addresses(reports: readonly RouterReport[]): string[] {
  return reports.flatMap((report) => (report.routes?.length ? (report.ipv6Addresses ?? []) : []));
}

/** Each route once, with the requests of all routers, and the guards that all of them apply. */
export function routeStates(reports: readonly RouterReport[]): RouteState[] {
  const sums = new Map<string, RouteState>();
  for (const state of reports.flatMap(({ routes = [] }) => routes)) {
    const known = sums.get(state.route);
    sums.set(state.route, known === undefined ? state : sumOf(known, state));
  }
  return [...sums.values()];
}

function sumOf(one: RouteState, other: RouteState): RouteState {
  const [first, second] = [requests(one), requests(other)];
  const classes = Object.entries(one.responses).map(
    ([name, count]) => [name, count + (other.responses[name] ?? 0)] as const,
  );
  return {
    ...one,
    hasPassword: one.hasPassword && other.hasPassword,
    hasRateLimit: one.hasRateLimit && other.hasRateLimit,
    cidrs: one.cidrs && other.cidrs && [...new Set([...one.cidrs, ...other.cidrs])],
    responses: Object.fromEntries(classes),
    averageMs: (one.averageMs * first + other.averageMs * second) / (first + second || 1),
    longestMs: Math.max(one.longestMs, other.longestMs),
  };
}

function requests({ responses }: RouteState): number {
  return Object.values(responses).reduce((sum, count) => sum + count, 0);
}

/** Table of routes for people; no lines if there are none. */
export function routeTable(routes: readonly RouteState[]): string[] {
  if (routes.length === 0) return [];
  const hasGuards = routes.some(guardsText);
  const rows = routes.map((state) => [
    ...[state.route, state.task, String(requests(state)), String(state.responses["5xx"] ?? 0)],
    ...[state.averageMs, state.longestMs].map((time) => (requests(state) === 0 ? "-" : milliseconds(time))),
    state.certificateEnd === null ? "-" : dateOf(state.certificateEnd),
    ...(hasGuards ? [guardsText(state) || "-"] : []),
  ]);
  const titles = ["route", "task", "requests", "errors", "average", "longest", "HTTPS until"];
  return textTable(hasGuards ? [...titles, "guards"] : titles, rows);
}

function guardsText({ hasPassword, hasRateLimit, cidrs }: RouteState): string {
  const guards = [...(hasPassword ? ["password"] : []), ...(hasRateLimit ? ["rate limit"] : [])];
  const admitted = admittedBy(cidrs ?? undefined);
  if (admitted.every((one) => one === NOBODY)) guards.push("admits nobody");
  else if (!admittedBy().every((all) => admitted.includes(all)))
    guards.push(`only ${networksText(admitted)}`);
  return guards.join(", ");
}

function dateOf(seconds: number): string {
  return new Date(seconds * 1000).toISOString().slice(0, 10);
}

/** The problems of routers and certificates, each with its fix, and the addresses for AAAA records. */
export function routeRemarks(
  cluster: ClusterMachines,
  reports: readonly RouterReport[],
  now = Date.now(),
): string[] {
  const ending = routeStates(reports).filter(
    ({ certificate, certificateEnd: end }) =>
      certificate === "own" && (end ?? 0) < now / 1000 + CERTIFICATE_DAYS * 86_400,
  );
  const addresses = ipv6Addresses(reports);
  return [
    ...(addresses.length > 0 ? [`for IPv6 visitors, point AAAA records to ${addresses.join(", ")}`] : []),
    ...reports
      .filter(({ running }) => running === false)
      .map(({ host }) => machineName(cluster, host))
      .map(
        (name) =>
          `the router of ${name} does not run; to see why: npx ${COMMAND} ssh ${name} "sudo journalctl -n 20 -u 'mesos-router*'"`,
      ),
    ...reports
      .flatMap(({ uncertified = [] }) => uncertified)
      .map(({ host, reason }) => `${host} needs a certificate: ${reason}`),
    ...ending.map(
      ({ route, certificateEnd }) =>
        `your certificate for ${route} ends on ${dateOf(certificateEnd ?? 0)}; deploy a new one`,
    ),
  ];
}
