/** How this command names itself in locks and marks. */
import * as fs from "node:fs";
import * as os from "node:os";
import { program } from "commander";
import { exists } from "../../../lib/contracts/existence";
import { sha256 } from "../../../lib/contracts/hash";
import { personIn } from "../releases/checkout";
import { BRIEF } from "./keep-state";

/** The same only for processes that see each other. Jobs in containers may share their host name and their folder. */
function place(): string {
  const [namespace, boot] = ["/proc/self/ns/pid", "/proc/sys/kernel/random/boot_id"];
  const isLinux = [namespace, boot].every((file) => exists(file));
  const kernel = isLinux ? [fs.readlinkSync(namespace), fs.readFileSync(boot, "utf8")] : [];
  return sha256(JSON.stringify([os.hostname(), process.cwd(), kernel])).slice(0, 16);
}

/** @param isBrief whether it locks only for an upload */
export function ownToken(isBrief: boolean): string {
  return `${place()}-${process.pid}${isBrief ? BRIEF : ""}`;
}

let person: string | undefined;

/** The person, as `releases` names them, and the command. */
export function ownName(): string {
  return `${(person ??= personIn())} (${program.args[0] ?? "a command"})`.replace(/\s/g, " ");
}

/** Whether a token is that of a command that ran in this folder, and has ended. */
export function hasEnded(token: string): boolean {
  const [where, pid] = token.split("-");
  try {
    if (where === place()) process.kill(Number(pid), 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}
