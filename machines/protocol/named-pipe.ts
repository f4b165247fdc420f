import { execFileSync } from "node:child_process";
import { constants, openSync } from "node:fs";
import { attempt } from "../../lib/contracts/attempt";

/** Opens a named pipe, which it creates if that is missing. It is open for writing too, so it never ends and needs no other side. */
export function openPipe(path: string): number {
  attempt(() => execFileSync("mkfifo", ["-m", "600", path], { stdio: "ignore" }));
  return openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
}
