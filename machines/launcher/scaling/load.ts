/** Reads the counters of agents and routers, and computes the load of a service from two readings. */
import { encode } from "../../runtime/feed/messages";
import { parseJson } from "../../runtime/model/definition";
import { type ExecutorUsage, hostOf } from "../../runtime/model/mesos-json";
import type { Task } from "../../runtime/model/view";
import type { Launcher } from "../daemon/controller";
import type { Broadcast } from "../feed/broadcast";
import type { Service } from "../model/declared";
import { amountOf } from "../model/capacity";
import { routersAmong } from "../routes/router";
import type { Sample } from "./rule";

/** The time that routers get to respond, in seconds. */
const ROUTERS_SEC = 1;

export interface Reading {
  /** By `Clock.elapsed`. */
  readonly at: number;
  /** The seconds of processor time that each task has used, by framework, with the time on its agent. */
  readonly cpu: ReadonlyMap<string, Counter>;
  /** The requests that each router has answered, by service; undefined for a router that has not reported them. */
  readonly requests: ReadonlyMap<string, ReadonlyMap<string, number> | undefined>;
}

interface Counter {
  readonly value?: number;
  readonly at: number;
}

/** Asks each agent and router once, and only if one of these services needs it. */
export async function readCounters(
  { host, view }: Launcher,
  { subscribers }: Broadcast,
  services: readonly Service[],
): Promise<Reading> {
  const at = host.clock.elapsed();
  const namesWith = (target: "cpuPercent" | "requestsPerSec"): string[] =>
    services.filter(({ scale }) => scale?.policy?.[target] !== undefined).map(({ name }) => name);
  const [busy, counted] = [new Set(namesWith("cpuPercent")), namesWith("requestsPerSec")];
  const reachable = view.agents.filter(({ isReachable }) => isReachable);
  const used = new Set(view.tasks.filter(({ service }) => busy.has(service)).map(({ agent }) => agent));
  const responses = reachable
    .filter(({ id }) => used.has(id))
    .map(({ endpoint }) => host.mesos.read(endpoint, "/monitor/statistics"));
  const requests = new Map<string, ReadonlyMap<string, number> | undefined>();
  if (counted.length > 0) {
    for (const router of subscribers.values()) {
      router.requests = undefined;
      router.channel.send(encode({ counted }));
    }
    await host.clock.sleep(ROUTERS_SEC);
    for (const { endpoint } of routersAmong(host, reachable)) {
      const counts = subscribers.get(hostOf(endpoint))?.requests;
      requests.set(hostOf(endpoint), counts && new Map(counts));
    }
  }
  return { at, requests, cpu: new Map((await Promise.all(responses)).flatMap(cpuCounters)) };
}

function cpuCounters(response: string | undefined): [string, Counter][] {
  return (parseJson<ExecutorUsage[]>(response) ?? []).map(({ framework_id: framework, statistics = {} }) => {
    const { cpus_user_time_secs: user, cpus_system_time_secs: system = 0, timestamp = NaN } = statistics;
    return [framework, { value: user === undefined ? undefined : user + system, at: timestamp }];
  });
}

/** A sample, and the measurement that it lacks although that should be there. */
export interface Load extends Sample {
  readonly lack?: string;
}

/**
 * @param tasks the live ones of the service
 * @param isWarm whether a task is past its start, which may take far more processor time than its work
 */
export function loadOf(
  { name, scale, installed }: Service,
  tasks: readonly Task[],
  isWarm: (task: Task) => boolean,
  [before, now]: readonly [Reading, Reading],
): Load {
  const { cpuPercent, requestsPerSec } = scale?.policy ?? {};
  const measured = cpuPercent === undefined ? [] : tasks;
  const cpus = measured
    .filter(isWarm)
    .map(({ framework }) => rateOf(before.cpu.get(framework), now.cpu.get(framework)));
  const routers = requestsPerSec === undefined ? [] : [...now.requests.keys()];
  const counter = ({ requests, at }: Reading, router: string) => ({
    value: requests.get(router)?.get(name),
    at,
  });
  const rates = routers.map((router) => rateOf(counter(before, router), counter(now, router)));
  const silent = routers[rates.indexOf(undefined)];
  const lack = cpus.includes(undefined)
    ? "an agent does not report the processor time of a replica; it needs the cgroup controller cpu"
    : silent && `the router on ${silent} does not report its requests; see: npx cdktf-mesos status`;
  return {
    from: before.at,
    to: now.at,
    lack,
    cpuPercent: (100 * sum(cpus)) / (amountOf(installed[0]?.resources ?? [], "cpus") || 1),
    requestsPerSec: sum(rates),
    // A service that is down has no load, which says nothing about its need.
    isComplete: lack === undefined && measured.every(isWarm) && tasks.some(({ isHealthy }) => isHealthy),
  };
}

/** Undefined if a value is missing, or the counter has begun again, as after a reload of a router. */
function rateOf(before: Counter | undefined, now: Counter | undefined): number | undefined {
  if (before?.value === undefined || now?.value === undefined) return undefined;
  return now.value >= before.value && now.at > before.at
    ? (now.value - before.value) / (now.at - before.at)
    : undefined;
}

function sum(values: readonly (number | undefined)[]): number {
  return values.reduce((total: number, value = 0) => total + value, 0);
}
