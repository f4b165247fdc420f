/** Waits for machines that boot, and checks or records their host keys. Terraform would wait as long for one that shows another key. */
import * as fs from "node:fs";
import * as path from "node:path";
import { type Machine, type Outcome, reasonOf, DROPPED } from "../ssh/machine";
import {
  keysIn,
  recordedKeys,
  recordedPlace,
  recordFile,
  recordLines,
  recordsFolder,
  recordText,
  replaceFile,
  writeRecord,
} from "../ssh/records";
import { knownHostsOf } from "../ssh/ssh-args";
import { QUERY_LIMIT, LIMITS, noteLimit } from "../ssh/rate-limit";
import type { Machines } from "./machines";
import { routine } from "./report";

/** A machine that was seen within this time is not checked again, in milliseconds. */
const FRESH_MS = 10 * 60_000;

/** Terraform asks for another kind of key than ssh does, so a record needs them all. */
const QUERY_KEYS = `cat /etc/ssh/ssh_host_*_key.pub 2>/dev/null; ${QUERY_LIMIT}`;

const TAKEN_OVER = "# taken over as ";

/** @throws Error with the fix, if a machine shows another key, or does not answer in time */
export async function checkKeys(all: Machines): Promise<void> {
  const { bastion, machines } = all;
  const names = machines.map(({ record }) => record);
  // Hosts that have a new record come first, so that no other host gets their old one.
  [...names.filter(recordText), ...names].forEach(takeOver);
  for (const machine of [...(bastion ? [bastion] : []), ...machines]) {
    if (wasJustSeen(machine)) continue;
    await all.loadKeys();
    await awaitKeys(machine, all);
  }
}

function wasJustSeen({ record, place }: Machine): boolean {
  return recordedPlace(record) === place && Date.now() - fs.statSync(recordFile(record)).mtimeMs < FRESH_MS;
}

/**
 * The record of a host of your own may be named by its instanceId alone. It is taken over once, so that you can remove the new record after
 * you have reinstalled the host.
 */
function takeOver(name: string): void {
  for (const { index } of name.matchAll(/_/g)) {
    const old = name.slice(index + 1);
    const text = recordText(old);
    if (text === "" || text.includes(TAKEN_OVER) || recordedPlace(old) !== undefined) continue;
    if (recordText(name) === "") replaceFile(name, recordLines(name, recordedKeys(old)));
    fs.appendFileSync(recordFile(old), `${TAKEN_OVER}${name}\n`);
  }
}

async function awaitKeys(machine: Machine, { bastion, scratch, timeoutSec }: Machines): Promise<void> {
  const { record, place, route } = machine;
  const pause = machine.retryBudget();
  for (let last: string | undefined; ;) {
    // Nothing is recorded before a login: a machine that boots may still create its keys.
    const firstKey = path.join(scratch, "first-key");
    fs.writeFileSync(firstKey, "");
    const knownHosts = knownHostsOf(route.machine, firstKey);
    const outcome = await machine.runOnce(QUERY_KEYS, { knownHosts, isQuiet: true });
    const { failure, greeting, log } = outcome;
    if (failure?.kind === "host-key") throw new Error(failure.message);
    if (greeting && machine !== bastion) throw greetingError(machine, greeting);
    const hasShownKey = fs.statSync(knownHosts.file).size > 0;
    if (failure?.kind !== "unreachable" && hasShownKey) return recordKeys(machine, knownHosts.file, outcome);
    // After a few refused logins, OpenSSH 9.8 and newer closes connections for a while (PerSourcePenalties). The cause is still the key.
    const isPenalty = last?.includes("Permission denied") && (log === "" || DROPPED.test(log));
    const reason = isPenalty ? last : reasonOf(outcome);
    const waiting = pause();
    if (waiting === undefined)
      throw new Error(`${record} could not be reached at ${place} within ${timeoutSec} s: ${reason}`);
    if (reason !== last)
      routine(`waiting for ${record} at ${place}: ${reason}`, `waiting for SSH: ${reason}`);
    last = reason;
    await waiting;
  }
}

/** A bastion may allow no commands, and then lists no keys. */
function recordKeys({ record, place }: Machine, checked: string, { stdout }: Outcome): void {
  const listed = keysIn(stdout.replace(/^/gm, `${record} `));
  // The user's known_hosts may also have keys that the machine has lost.
  const isOfUser = path.basename(path.dirname(checked)) === ".known" && listed.length > 0;
  writeRecord(record, [...(isOfUser ? [] : keysIn(fs.readFileSync(checked, "utf8"))), ...listed], place);
  noteLimit(recordsFolder(), record, stdout.split("\n").includes(LIMITS));
}

/** Terraform's uploads take what a login shell prints for an answer of scp, and fail with a part of it as the reason. */
function greetingError({ record, route }: Machine, greeting: string): Error {
  return new Error(
    `${record} prints a greeting before each command, with which no file can be uploaded: ${greeting.split("\n")[0]}\n` +
      `Have it greet in interactive shells only: in ~/.bashrc of ${route.machine.user} there, put this line before it: [[ $- == *i* ]] || return`,
  );
}
