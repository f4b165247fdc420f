/** The first master's settings and its records of reboots, which outlast its own reboot. Only this machine's clock counts. */
import { dirname } from "node:path";
import { parseSettings } from "../../runtime/model/settings";
import type { FirstMaster } from "./first-master";
import { zoneOfRegion } from "./hours";
import type { Boot, RebootLock } from "./lock-rules";

/** The machines that the cluster must have, and when they may reboot. */
export interface Plan {
  readonly agents: number;
  /** Whether AWS adds and removes agents. `agents` is then their least number. */
  readonly isElastic: boolean;
  readonly masters: number;
  /** Such as `22:00-04:00`. */
  readonly hours: string;
  /** Undefined for the time zone of this machine. */
  readonly zone?: string;
}

/** Undefined if reboots are turned off. */
export function readPlan(host: FirstMaster): Plan | undefined {
  const [agents = "", masters, hours, zone] = readLine(host, host.paths.plan).split(" ");
  if (hours === undefined) return undefined;
  return {
    agents: parseInt(agents, 10),
    isElastic: agents.endsWith("+"),
    masters: Number(masters),
    hours,
    zone: zone ?? zoneOfRegion(parseSettings(host.files.read(host.paths.facts)).NODE_ZONE ?? ""),
  };
}

/** The addresses of all masters. */
export function readMasters(host: FirstMaster): string[] {
  return (parseSettings(host.files.read(host.paths.settings)).MASTERS ?? "").split(" ");
}

export function isAgent(host: FirstMaster, { address, hasBothRoles }: Boot): boolean {
  return hasBothRoles ?? !readMasters(host).includes(address);
}

/** The end of a sentence about the reboot of a machine; empty if its tasks have other agents to go to. */
export function outageOf(host: FirstMaster, machine: Boot): string {
  const plan = readPlan(host);
  const isOnly = machine.hasBothRoles && plan?.agents === 1 && !plan.isElastic;
  return isOnly ? "; all services are down until it is back" : "";
}

/** Undefined if no machine has the reboot lock. */
export function readLock(host: FirstMaster): RebootLock | undefined {
  // In this order, because another process may release the lock in between.
  const ageSec = ageOf(host, host.paths.lock);
  const [phase, address, boot = "", name = "", roles] = readLine(host, host.paths.lock).split(" ");
  return address === undefined
    ? undefined
    : {
        phase: phase as RebootLock["phase"],
        address,
        boot,
        name,
        ageSec,
        ...(roles === "both" && { hasBothRoles: true }),
      };
}

export function writeLock(
  host: FirstMaster,
  phase: RebootLock["phase"],
  { address, boot, name, hasBothRoles }: Boot,
): void {
  writeLine(host, host.paths.lock, `${phase} ${address} ${boot} ${name}${hasBothRoles ? " both" : ""}`);
}

/** The seconds since a file was changed; infinite if there is none. */
export function ageOf(host: FirstMaster, path: string): number {
  return host.clock.now() - (host.changedAt(path) ?? -Infinity);
}

/** Empty if there is no such file. */
export function readLine({ files }: FirstMaster, path: string): string {
  return files.read(path)?.trim() ?? "";
}

export function writeLine({ files }: FirstMaster, path: string, line: string): void {
  files.makeFolder(dirname(path), 0o755);
  files.write(path, `${line}\n`, 0o644);
}
