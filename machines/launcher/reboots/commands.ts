/** The commands of `order-reboots`. The command `cdktf-mesos` reads the output of `status` and the exit code of `hold`. */
import { dirname } from "node:path";
import type { FirstMaster } from "./first-master";
import { reconcileReboots } from "./order";
import { outageOf, readLine, readLock } from "./records";
import { isOverdue } from "./lock-rules";

/** The exit code of `hold` while a machine is being rebooted. */
const IS_REBOOTING = 3;

export interface Result {
  /** For standard output, unless it is empty. */
  readonly line?: string;
  /** @default 0 */
  readonly code?: number;
}

/** Reconciles once, and answers `follow-reboots` with `reboot ADDRESS BOOT` or `rest SECONDS`. */
export async function step(host: FirstMaster): Promise<Result> {
  const next = await reconcileReboots(host);
  return {
    line: "order" in next ? `reboot ${next.order.address} ${next.order.boot}` : `rest ${next.restSec}`,
  };
}

/** Reports a machine that is being rebooted, has not come back, or had to wait. */
export function status(host: FirstMaster): Result {
  const lock = readLock(host);
  if (lock === undefined) return { line: readLine(host, host.paths.waits) };
  if (lock.phase === "draining" || !isOverdue(lock))
    return { line: `${lock.address} is being rebooted for updates${outageOf(host, lock)}` };
  const time = new Date((host.clock.now() - lock.ageSec) * 1000).toISOString().slice(0, 16).replace("T", " ");
  return {
    line: `${lock.address} has not come back from its reboot for updates at ${time} UTC, so no other machine reboots; start or replace it`,
  };
}

/** Suspends further reboots. A machine that has not come back must not keep its owner from replacing it. */
export function hold(host: FirstMaster): Result {
  // An empty file also fits on a full disk.
  host.files.makeFolder(dirname(host.paths.suspension), 0o755);
  host.files.write(host.paths.suspension, "", 0o644);
  const lock = readLock(host);
  return { code: lock === undefined || isOverdue(lock) ? 0 : IS_REBOOTING };
}
