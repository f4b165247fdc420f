/** The size of a service, and its replicas. */
import { UNLIMITED } from "../../contracts/container-spec";
import { neededMiB } from "../../task/properties/image-memory";
import { UpdateStrategy } from "../../task/properties/update-strategy";
import { addsCapability } from "./capabilities";
import type { ComposeService, Properties } from "./service";
import { type StatedMemory, statedMemory } from "./stated-memory";

/** Hardly any service declares its size, so it gets little for certain, and may grow. */
const RESERVED = { cpus: 0.1, memoryMiB: 128 };
const LEAST_LIMIT_MIB = 2048;

/** The least that Mesos takes. */
const LEAST_MIB = 32;
const LEAST_CPUS = 0.01;

/** A size in whole MiB. For Compose, 0 and -1 mean that there is none. */
export function mebibytes(bytes: number | undefined): number | undefined {
  return bytes !== undefined && bytes > 0 ? Math.ceil(bytes / 2 ** 20) : undefined;
}

/** The CPUs and memory that a service states or probably needs, and its limits. */
export function resourcesOf(service: ComposeService): Properties {
  const { keys, options } = service;
  const cpus = keys.deploy?.resources?.reservations?.cpus;
  const stated = statedMemory(service);
  const memory = memoryOf(service, stated);
  if (memory.memoryLimitMiB <= stated.filledMiB)
    service.warn(
      [],
      "its heap or cache takes all of its memory limit, so it is killed once that fills; raise the limit",
    );
  // It allows the same locks as the capability.
  const locks = addsCapability(service, "IPC_LOCK") ? { memlock: { soft: UNLIMITED } } : undefined;
  return {
    cpus: cpus ? Math.max(cpus, LEAST_CPUS) : RESERVED.cpus,
    ...memory,
    ulimits: (keys.ulimits ?? options.ulimits ?? locks) && { ...locks, ...keys.ulimits, ...options.ulimits },
  };
}

/** The least reservations in place of those that `resourcesOf` has estimated, which could keep another service from starting. */
export function leastReservations({ keys, options }: ComposeService): Pick<Properties, "cpus" | "memoryMiB"> {
  const { cpus, memory } = keys.deploy?.resources?.reservations ?? {};
  const memoryMiB = options.memoryMiB ?? mebibytes(memory ?? keys.mem_reservation);
  return {
    // The target of `autoscaling` is a share of the reserved CPUs.
    ...(!cpus && options.cpus === undefined && !options.autoscaling && { cpus: LEAST_CPUS }),
    ...(memoryMiB === undefined && { memoryMiB: LEAST_MIB }),
  };
}

function memoryOf(
  { keys, options }: ComposeService,
  stated: StatedMemory,
): { memoryMiB: number; memoryLimitMiB: number } {
  const { limits, reservations } = keys.deploy?.resources ?? {};
  const atLeast = (size: number | undefined) => size && Math.max(size, LEAST_MIB);
  const limit = options.memoryLimitMiB ?? atLeast(mebibytes(limits?.memory ?? keys.mem_limit));
  const usual = Math.max(RESERVED.memoryMiB, neededMiB(options.image ?? keys.image ?? ""), stated.filledMiB);
  const declared = atLeast(mebibytes(reservations?.memory ?? keys.mem_reservation));
  const memoryMiB = options.memoryMiB ?? Math.min(declared ?? usual, limit ?? Infinity);
  const generous = Math.max(LEAST_LIMIT_MIB, 2 * memoryMiB, 2 * stated.mostMiB);
  return { memoryMiB, memoryLimitMiB: Math.max(limit ?? generous, memoryMiB) };
}

/** The number of replicas that the file asks for. */
export function replicasOf({ keys }: ComposeService): number {
  return keys.deploy?.replicas ?? keys.scale ?? 1;
}

/** The greatest number of replicas, with the user's options over the file. */
export function mostReplicasOf(service: ComposeService): number {
  return service.options.autoscaling?.maxReplicas ?? service.options.replicas ?? replicasOf(service);
}

/** The replicas of a task, and how they are updated. */
export function scalingOf(service: ComposeService): Properties {
  const { mode, update_config, endpoint_mode } = service.keys.deploy ?? {};
  if (mode === "global")
    service.report(
      "decided",
      ["deploy", "mode"],
      "one replica runs, as under Compose; for more, set the properties replicas and spread",
    );
  if (endpoint_mode !== undefined && !["vip", "dnsrr"].includes(endpoint_mode))
    service.report(
      "decided",
      ["deploy", "endpoint_mode"],
      "it is neither vip nor dnsrr, so the default of the cluster applies",
    );
  const order = update_config?.order;
  return {
    replicas: service.options.autoscaling ? undefined : replicasOf(service),
    fixedAddress: endpoint_mode === "dnsrr" ? false : undefined,
    updateStrategy:
      order && (order === "start-first" ? UpdateStrategy.START_FIRST : UpdateStrategy.STOP_FIRST),
  };
}

/** Warns of a service that asks for a fixed address, on a cluster that gives it none. */
export function reportMissingAddress(service: ComposeService): void {
  if (service.keys.deploy?.endpoint_mode !== "vip" || service.options.fixedAddress !== undefined) return;
  service.warn(
    ["deploy", "endpoint_mode"],
    "the cluster has no fixed addresses, so the service's address changes at each start; set the cluster's property fixedAddresses",
  );
}
