/**
 * Time slots for machines that limit connections. `ufw limit ssh` refuses the sixth connection from an address within 30 seconds, and
 * all later ones until there is a pause. Terraform's uploads never pause, so each connection from this computer reserves a slot.
 */
import * as fs from "node:fs";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { SLOT_MS } from "../../../machines/protocol/ssh-sessions";

/** Printed by `QUERY_LIMIT`. */
export const LIMITS = "limits connections";

/** A sh command that prints `LIMITS` on such a machine. */
export const QUERY_LIMIT = `grep -qs ^ENABLED=yes /etc/ufw/ufw.conf && sudo -n grep -qs "^### tuple ### limit" /etc/ufw/user.rules && echo ${LIMITS}`;

/** Notes whether a machine limits connections. */
export function noteLimit(records: string, name: string, isLimited: boolean): void {
  const slots = path.join(records, ".turns", name);
  if (isLimited) fs.mkdirSync(slots, { recursive: true });
  else fs.rmSync(slots, { recursive: true, force: true });
}

/**
 * Reserves time slots to connect, if a deploy from this computer has noted that the machine limits connections.
 *
 * @param records folder with the host keys
 * @param name name of the machine there
 * @returns the time until the first slot, in milliseconds
 */
export function reserveTimeSlots(records: string, name: string, count = 1): number {
  const slots = path.join(records, ".turns", name);
  if (!exists(slots)) return 0;
  const now = Date.now();
  const present = Math.floor(now / SLOT_MS);
  for (const old of fs.readdirSync(slots)) {
    if (Number(old) < present) fs.rmSync(path.join(slots, old), { recursive: true, force: true });
  }
  const taken: number[] = [];
  for (let slot = present; taken.length < count; slot++)
    if (isFree(path.join(slots, String(slot)))) taken.push(slot);
  return Math.max(0, Math.min(...taken) * SLOT_MS - now);
}

/** Blocks the process until its slot. */
export function takeTimeSlot(records: string, name: string): void {
  const wait = reserveTimeSlots(records, name);
  if (wait > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, wait);
}

/** Takes a slot by creating its directory, which only one process can do. Without the folder, the limit has just been lifted. */
function isFree(slot: string): boolean {
  try {
    fs.mkdirSync(slot);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "EEXIST";
  }
}
