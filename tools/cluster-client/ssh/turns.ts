import * as fs from "node:fs";
import * as path from "node:path";
import { TURN_MS } from "../../../lib/contracts/ssh-sessions";

/**
 * Waits for a turn to connect, if a deploy from this computer has noted that the machine limits connections, as by `ufw limit ssh`.
 *
 * @param records folder with the host keys
 * @param name name of the machine there
 */
export function takeTurn(records: string, name: string): void {
  const turns = path.join(records, ".turns", name);
  if (!fs.existsSync(turns)) return;
  const now = Date.now();
  let turn = Math.floor(now / TURN_MS);
  for (const old of fs.readdirSync(turns)) {
    if (Number(old) < turn) fs.rmSync(path.join(turns, old), { recursive: true, force: true });
  }
  while (!isFree(path.join(turns, String(turn)))) turn++;
  const wait = turn * TURN_MS - now;
  if (wait > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, wait);
}

/** Takes a turn by creating its directory, which only one process can do. */
function isFree(turn: string): boolean {
  try {
    fs.mkdirSync(turn);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}
