/** Computes a task's limits and capabilities. */
import { type ContainerSpec, type Ulimit, UNLIMITED } from "../../../lib/contracts/container-spec";
import type { Capabilities, LaunchInfo } from "./launch-info";

/** A spec can add no others to those of `mesos-agent.service`. */
const ADDABLE = ["AUDIT_WRITE", "SETFCAP"];

/** By their numbers: https://github.com/torvalds/linux/blob/v6.12/include/uapi/linux/capability.h */
const CAPABILITIES =
  `CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE
  NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE
  SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM
  BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE`.split(/\s+/);

/** Processes for our init and for health checks. */
const OWN_PROCESSES = 16;

const MIB = 2 ** 20;

/** Call it once the user has its capabilities. */
export function withCapabilities(info: LaunchInfo, spec: ContainerSpec): LaunchInfo {
  const { addedCapabilities = [], droppedCapabilities = [] } = spec;
  const changed = (set: Capabilities | undefined, added: readonly string[] = []) =>
    set && {
      capabilities: [...(set.capabilities ?? []), ...added].filter(
        (name) => !droppedCapabilities.includes(name),
      ),
    };
  const added = ADDABLE.filter((name) => addedCapabilities.includes(name));
  return {
    ...info,
    bounding_capabilities: changed(info.bounding_capabilities, added),
    effective_capabilities: changed(info.effective_capabilities),
  };
}

/** The numbers of all capabilities that the task may have. */
export function capabilityNumbers({ bounding_capabilities: set }: LaunchInfo): number[] {
  return CAPABILITIES.flatMap((name, number) =>
    set === undefined || set.capabilities?.includes(name) ? number : [],
  );
}

/** The facts about the agent's kernel on which resource limits depend. */
export interface Kernel {
  mostOpenFiles(): number;
  /** Why it would refuse a hard limit, and the greatest that it takes. */
  refusal(
    name: string,
    hard: number | "unlimited",
  ): { readonly reason: string; readonly most: string } | undefined;
}

/**
 * Has Mesos set the limits on resources, shortly before it starts the task.
 *
 * @throws Error with the fix if the kernel refuses one, of which Mesos would only name the error
 */
export function withRlimits(info: LaunchInfo, { ulimits }: ContainerSpec, kernel: Kernel): LaunchInfo {
  if (ulimits === undefined) return info;
  const added = Object.entries<Ulimit>(ulimits).map(([name, given]) => {
    // Linux has no unlimited number of open files.
    const possible = (value: number) =>
      name === "nofile" && value === UNLIMITED ? kernel.mostOpenFiles() : value;
    const [soft, hard] = [possible(given.soft), possible(given.hard)];
    const shown = hard === UNLIMITED ? "unlimited" : hard;
    const refusal = kernel.refusal(name, shown);
    if (refusal === undefined) return { type: `RLMT_${name.toUpperCase()}`, soft, hard };
    throw new Error(
      `'ulimits.${name}' must be at most ${refusal.most} on this agent, got ${shown}; its kernel says: ${refusal.reason}`,
    );
  });
  return { ...info, rlimits: { rlimits: [...(info.rlimits?.rlimits ?? []), ...added] } };
}

/** The value of `cpu.max`: a share of each 100 ms. */
export function cpuQuota(cpus: number): string {
  return `${Math.round(cpus * 1e5)} 100000`;
}

/** The value of `pids.max`, which also counts the executor's threads. It never rises. */
export function processLimit(wanted: number, current: number, most: number): number {
  return Math.min(current + OWN_PROCESSES + wanted, most);
}

/**
 * How a task whose limit is above its reservation ends when memory runs out; undefined for any other. All sizes are in bytes.
 *
 * If the agent runs out, the kernel ends the whole container, which the launcher recognises by the dead executor. The inner `limit` is a
 * little lower, so that the task reaches that one first. Then only one process is killed, and Mesos reports the limit.
 *
 * The kernel kills the process with the most memory, to which `oom_score_adj` adds thousandths of all there is. So the `score` ranks
 * processes by what they use beyond their reservation, as in Kubernetes.
 *
 * @param all the memory of all tasks
 * @see https://docs.kernel.org/admin-guide/cgroup-v2.html#memory-interface-files
 */
export function growth(
  reserved: number,
  limit: number,
  all: number,
): { limit: number; score: number } | undefined {
  if (!(0 < reserved && reserved < limit && limit < Infinity)) return undefined;
  return { limit: limit - MIB, score: reserved < all ? 999 - Math.floor((999 * reserved) / all) : 0 };
}
