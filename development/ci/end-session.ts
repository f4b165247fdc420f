import { readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { attempt } from "../../lib/contracts/attempt";
import { statFields } from "../../simulation/aws/account/process-family";

interface Process {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
}

/**
 * Ends the processes of a session and their descendants. The leader's group gets SIGTERM first, so that it can close its labs in order.
 * The others get it when that group has ended.
 *
 * @param graceSeconds after this, all get SIGKILL
 */
export async function endSession(leader: number, graceSeconds: number): Promise<void> {
  const deadline = Date.now() + 1000 * graceSeconds;
  const signalled = new Set<number>();
  let left = family(leader, []);
  while (left.length > 0 && Date.now() < deadline) {
    const groups = left.map(({ group }) => group);
    for (const group of groups.includes(leader) ? [leader] : groups) {
      if (!signalled.has(group)) signal(group, "SIGTERM");
      signalled.add(group);
    }
    await sleep(200);
    left = family(leader, left);
  }
  for (const { group } of left) signal(group, "SIGKILL");
}

/** @param known earlier members, which may since have lost their parents */
function family(leader: number, known: readonly Process[]): Process[] {
  const all = readdirSync("/proc").flatMap((name) => (/^\d+$/.test(name) ? living(Number(name)) : []));
  const sessions = [leader, ...known.map(({ session }) => session)];
  const members = new Set(all.filter(({ session }) => sessions.includes(session)));
  for (const { pid } of members) for (const one of all) if (one.parent === pid) members.add(one);
  return [...members];
}

function living(pid: number): Process[] {
  const [state, parent, group, session] = statFields(pid);
  // A process that is ending may show 0 or -1, which `kill` would read as other processes.
  if (state === "Z" || !(Number(group) > 1 && Number(session) > 1)) return [];
  return [{ pid, parent: Number(parent), group: Number(group), session: Number(session) }];
}

function signal(group: number, name: NodeJS.Signals): void {
  // It may just have ended.
  attempt(() => process.kill(-group, name));
}
