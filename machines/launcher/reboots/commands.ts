/** The commands of `order-reboots`. The command `cdktf-mesos` reads the output of `status` and the exit code of `hold`. */
import { dirname } from "node:path";
import type { FirstMaster } from "./first-master";
import { takeStep } from "./order";
import { outageOf, readLine, readTurn } from "./records";
import { isOverdue } from "./turn-rules";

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
  const next = await takeStep(host);
  return {
    line: "order" in next ? `reboot ${next.order.address} ${next.order.boot}` : `rest ${next.restSec}`,
  };
}

/** Reports a machine that is being rebooted, has not come back, or had to wait. */
export function status(host: FirstMaster): Result {
  const turn = readTurn(host);
  if (turn === undefined) return { line: readLine(host, host.paths.waits) };
  if (turn.step === "draining" || !isOverdue(turn))
    return { line: `${turn.address} is being rebooted for updates${outageOf(host, turn)}` };
  const time = new Date((host.clock.now() - turn.ageSec) * 1000).toISOString().slice(0, 16).replace("T", " ");
  return {
    line: `${turn.address} has not come back from its reboot for updates at ${time} UTC, so no other machine reboots; start or replace it`,
  };
}

/** Suspends further reboots. A machine that has not come back must not keep its owner from replacing it. */
export function hold(host: FirstMaster): Result {
  // An empty file also fits on a full disk.
  host.files.makeFolder(dirname(host.paths.held), 0o755);
  host.files.write(host.paths.held, "", 0o644);
  const turn = readTurn(host);
  return { code: turn === undefined || isOverdue(turn) ? 0 : IS_REBOOTING };
}
