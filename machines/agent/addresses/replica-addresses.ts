/**
 * Gives each replica of a Compose service a private address that stays through its updates. So a name can list all replicas, as under
 * Docker, and a program that looks it up only once keeps working. Every agent derives the same addresses from the feed.
 */
import { createHash } from "node:crypto";
import { containerNameIn } from "../../../lib/contracts/container-format";
import {
  ADDRESSES,
  type Application,
  APPLICATIONS,
  NAMED_TASKS,
  type NamedTask,
  type ServiceAddress,
} from "../../runtime/feed/network-tables";
import type { Rows, Tables } from "../../runtime/feed/table";
import { remembering } from "../../runtime/model/cached";
import { parseTaskId } from "../../runtime/model/ids";

/** Only the addresses in use are translated, so tasks still reach other networks in this range. */
export const REPLICA_RANGE = "10.192.0.0/10";

export const isInReplicaRange = (address: string): boolean => /^10\.(19[2-9]|2\d\d)\./.test(address);

export interface Replica {
  readonly service: string;
  readonly number: number;
  /** Its name under Compose, and its host name. */
  readonly names: readonly string[];
  /** The addresses of its running tasks: two during some updates. */
  readonly running: readonly string[];
  /** Missing if its service has no fixed address, or in the rare case that a task or another replica has this one. */
  readonly address?: string;
}

/** **Never change this:** clients keep addresses. It ends in neither 0 nor 255, which some programs refuse. */
function derivedAddress(service: string, number: number): string {
  const hash = createHash("sha256").update(`${service}/${number}`).digest();
  return [10, 192 + (hash.readUInt8(0) % 64), hash[1], 1 + (hash.readUInt16BE(2) % 254)].join(".");
}

/** The running replicas of the services that ask for names. The first is always listed, so that its names resolve before it starts. */
export function namedReplicas(
  applications: Rows<Application>,
  tasks: readonly NamedTask[],
  fixed: Rows<unknown>,
): Replica[] {
  const named = new Map<string, string>();
  for (const [service = "", ...aliases] of [...applications.values()].flatMap(({ services }) => services)) {
    const name = containerNameIn(aliases);
    if (name !== undefined) named.set(service, name);
  }
  if (named.size === 0) return [];
  const taken = new Set(tasks.flatMap(({ addresses }) => addresses));
  const tasksOf = Map.groupBy(tasks, ({ service = "" }) => service);
  return [...named].sort().flatMap(([service, name]) => {
    const byNumber = Map.groupBy(tasksOf.get(service) ?? [], ({ id }) => `${parseTaskId(id)?.number}`);
    return [...new Set(["1", ...byNumber.keys()])].map(Number).map((number) => {
      const derived = derivedAddress(service, number);
      const address = fixed.has(service) && !taken.has(derived) ? derived : undefined;
      taken.add(derived);
      const running = (byNumber.get(`${number}`) ?? []).flatMap(({ addresses }) => addresses);
      return { service, number, names: [`${name}-${number}`, `${service}-${number}`], running, address };
    });
  });
}

/** A replica is reached even if it is unhealthy, as peers may need that to start. While it does not run, the others take its place. */
function rowOf(address: string, running: readonly string[], service: ServiceAddress): ServiceAddress {
  const live = [...service.targets, ...(service.draining ?? [])];
  const own = [service.targets, live].map((some) => some.filter((one) => running.includes(one)));
  const targets = own.find((some) => some.length > 0) ?? service.targets;
  return { address, targets, draining: live, stopping: service.stopping };
}

/** All addresses that an agent translates. It remembers the replicas that have gone, because clients may still have their addresses. */
export class AllAddresses {
  private readonly serviceAt = new Map<string, string>();
  private readonly rowsOf = remembering(this.withReplicas.bind(this));

  /** The same object until the tables change; undefined while they lack the fixed addresses. */
  public of(tables: Tables): Rows<ServiceAddress> | undefined {
    const services = tables.get(ADDRESSES);
    return services && this.rowsOf(services, tables.get(APPLICATIONS), tables.get(NAMED_TASKS));
  }

  private withReplicas(
    services: Rows<ServiceAddress>,
    applications?: Rows<Application>,
    tasks?: Rows<NamedTask>,
  ) {
    const replicas = applications && tasks ? namedReplicas(applications, [...tasks.values()], services) : [];
    for (const { address, service } of replicas)
      if (address !== undefined) this.serviceAt.set(address, service);
    const runningAt = new Map(replicas.map(({ address, running }) => [address, running]));
    const added = new Map<string, ServiceAddress>();
    for (const [address, name] of this.serviceAt) {
      const service = services.get(name);
      if (service === undefined) this.serviceAt.delete(address);
      else added.set(address, rowOf(address, runningAt.get(address) ?? [], service));
    }
    return added.size === 0 ? services : new Map([...services, ...added]);
  }
}
