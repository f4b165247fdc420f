import { dirname } from "node:path";
import type { Host, Mesos } from "../../runtime/system/ports";

/** The machine that orders all reboots. So no election can let two machines reboot at once, and nobody reboots while it is down. */
export interface FirstMaster extends Pick<Host, "clock" | "files" | "processes" | "log"> {
  readonly mesos: Pick<Mesos, "read">;
  readonly paths: RebootPaths;
  /** When a file was last changed, in seconds since 1970; undefined if there is none. */
  changedAt(path: string): number | undefined;
}

/** Deploys and launchers use some of these files too. */
export interface RebootPaths extends Pick<Host["paths"], "run" | "facts" | "routerSettings" | "units"> {
  /** A deploy writes `AGENTS MASTERS HOURS [TIME_ZONE]` here, or removes the file to turn reboots off. */
  readonly plan: string;
  /** `PHASE ADDRESS BOOT NAME [both]` of the machine with the reboot lock. The file's time is when that phase began. */
  readonly lock: string;
  /** A folder with a file for each address, which has the time and the outcome of its last try. */
  readonly tried: string;
  /** Why machines that need a reboot have not got it, as a sentence. */
  readonly waits: string;
  /** `renew` has it touched before each machine. */
  readonly suspension: string;
  readonly settings: string;
  readonly timeZones: string;
  /** The script that runs one check of the cluster. */
  readonly check: string;
}

/** @param system as for `pathsOf` */
export function rebootPaths(paths: Host["paths"], system = ""): RebootPaths {
  const records = dirname(paths.rebootLock);
  return {
    ...paths,
    plan: `${system}/etc/cdktf-mesos/reboots`,
    lock: paths.rebootLock,
    tried: `${records}/tried`,
    waits: `${records}/waits`,
    suspension: `${records}/held`,
    settings: `${system}/etc/cdktf-mesos/node.env`,
    timeZones: `${system}/usr/share/zoneinfo`,
    check: `${system}/opt/cdktf-mesos/bin/cluster-check`,
  };
}
