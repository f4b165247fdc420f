/** The size of a service, and its rights. */
import { neededMiB } from "../../mesos/task-properties/image-memory";
import { capabilityName, DEFAULT_CAPABILITIES } from "../../mesos/task-properties/limit-checks";
import { UpdateStrategy } from "../../mesos/task-properties/update-strategy";
import { parseBytes } from "../reading/shapes";
import type { ComposeService, Properties } from "./service";

/** Hardly any service declares its size, so it gets little for certain, and may grow. */
const RESERVED = { cpus: 0.1, memoryMiB: 128 };
const LEAST_LIMIT_MIB = 2048;
const LEAST_MIB = 32;

/** Capabilities that tasks lack, but without which most programs go on. Docker gives the first four to every container. */
const DISPENSABLE = [
  "NET_RAW",
  "MKNOD",
  "AUDIT_WRITE",
  "SETFCAP",
  "IPC_LOCK",
  "SYS_NICE",
  "SYS_RESOURCE",
  "SYS_PTRACE",
  "DAC_READ_SEARCH",
];

/** A size in whole MiB. For Compose, 0 and -1 mean that there is none. */
export function mebibytes(bytes: number | undefined): number | undefined {
  return bytes !== undefined && bytes > 0 ? Math.ceil(bytes / 2 ** 20) : undefined;
}

/** The largest heap that a service's variables give to Java, as in `-Xmx4g`, or 0. */
function heapMiB({ environment = {} }: ComposeService["keys"]): number {
  const heaps = Object.values(environment).map(
    (value) => /(?:^|\s)-Xmx(\d{1,6}[mMgG])\b/.exec(value ?? "")?.[1],
  );
  return heaps.reduce((most, heap) => Math.max(most, mebibytes(parseBytes(heap ?? "")) ?? 0), 0);
}

/** The CPU and memory reservations of a service, and its limits. */
export function sizeOf({ keys, options }: ComposeService): Properties {
  const { limits, reservations } = keys.deploy?.resources ?? {};
  const atLeast = (size: number | undefined) => size && Math.max(size, LEAST_MIB);
  const limit = options.memoryLimitMiB ?? atLeast(mebibytes(limits?.memory ?? keys.mem_limit));
  const usual = Math.max(RESERVED.memoryMiB, neededMiB(options.image ?? keys.image ?? ""), heapMiB(keys));
  const declared = atLeast(mebibytes(reservations?.memory ?? keys.mem_reservation));
  const memoryMiB = options.memoryMiB ?? Math.min(declared ?? usual, limit ?? Infinity);
  return {
    cpus: reservations?.cpus ? Math.max(reservations.cpus, 0.01) : RESERVED.cpus,
    memoryMiB,
    memoryLimitMiB: Math.max(limit ?? Math.max(LEAST_LIMIT_MIB, 2 * memoryMiB), memoryMiB),
    sharedMemoryMiB: mebibytes(keys.shm_size),
    ulimits: (keys.ulimits ?? options.ulimits) && { ...keys.ulimits, ...options.ulimits },
  };
}

/** The number of replicas that the file asks for. */
export function replicasOf({ keys }: ComposeService): number {
  return keys.deploy?.replicas ?? keys.scale ?? 1;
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
    replicas: replicasOf(service),
    fixedAddress: endpoint_mode === "dnsrr" ? false : undefined,
    updateStrategy:
      order && (order === "start-first" ? UpdateStrategy.START_FIRST : UpdateStrategy.STOP_FIRST),
  };
}

/** The capabilities that a service keeps, and whether its root is read-only. It reports what a task cannot get. */
export function rightsOf(service: ComposeService): Properties {
  const { cap_add = [], cap_drop = [], security_opt = [], read_only, platform } = service.keys;
  const [added, dropped] = [cap_add.map(capabilityName), cap_drop.map(capabilityName)];
  added.forEach((name, index) => {
    if (DEFAULT_CAPABILITIES.includes(name)) return;
    if (DISPENSABLE.includes(name))
      service.report(
        "warning",
        ["cap_add", index],
        `a task does not get ${name}; most programs run without it`,
      );
    else
      service.report(
        "refused",
        ["cap_add", index],
        `a task cannot get ${name}; remove it, or run this service elsewhere`,
      );
  });
  security_opt.forEach((option, index) => {
    if (!/^no-new-privileges(?:[:=]true)?$/.test(option))
      service.report(
        "warning",
        ["security_opt", index],
        "has no effect: tasks have no profiles for seccomp or AppArmor, and never gain privileges",
      );
  });
  if (platform && !/^(?:linux\/)?(?:amd64|x86_64)(?:\/v\d)?$|^linux$/.test(platform))
    service.report("refused", ["platform"], "agents are linux/amd64; remove it");
  // Under Docker, ports below 1024 need no capability.
  const kept = DEFAULT_CAPABILITIES.filter(
    (name) =>
      name === "NET_BIND_SERVICE" ||
      added.includes(name) ||
      !(dropped.includes(name) || dropped.includes("ALL")),
  );
  return {
    readOnlyRoot: read_only || undefined,
    capabilities: kept.length < DEFAULT_CAPABILITIES.length ? kept : undefined,
  };
}
