/** Carries out the rules of reboots, one pass in each process. All that a later pass needs is in files. */
import type { MasterState } from "../../runtime/model/mesos-json";
import { readRouterSettings } from "../../runtime/router/routes";
import type { FirstMaster } from "./first-master";
import { closedFor } from "./hours";
import { commonBlocker, taskBlockers } from "./blockers";
import { checkCluster, runForAgent, timeOfDay } from "./programs";
import {
  ageOf,
  isAgent,
  outageOf,
  type Plan,
  readLine,
  readMasters,
  readPlan,
  readLock,
  writeLine,
  writeLock,
} from "./records";
import { queryLeader, queryMachines } from "./survey";
import {
  activeAgents,
  AGAIN_SEC,
  type Boot,
  decideReboot,
  type Findings,
  isOverdue,
  rebootOrder,
  type RebootLock,
} from "./lock-rules";

/** The machine that is to reboot now, or else for how long no further pass is needed, unless the plan changes. */
export type Outcome = { readonly order: Boot } | { readonly restSec: number };

const GO_ON = { restSec: 0 };
/** While only an update, or the owner of the cluster, can change anything. */
const WATCH = { restSec: 60 };

export async function reconcileReboots(host: FirstMaster): Promise<Outcome> {
  const [plan, lock] = [readPlan(host), readLock(host)];
  if (lock !== undefined) return followReboot(host, plan, lock);
  return plan === undefined ? WATCH : look(host, plan);
}

/** Outside the hours, it only finds out whether machines still wait. */
async function look(host: FirstMaster, plan: Plan): Promise<Outcome> {
  const time = await timeOfDay(host, plan.zone);
  const closedSec = time === undefined ? 0 : closedFor(plan.hours, time);
  if (closedSec > 0 && !host.files.exists(host.paths.waits)) return { restSec: closedSec };
  const state = await queryLeader(host);
  if (state === undefined) return WATCH;
  const reports = await queryMachines(host, rebootOrder(state, readMasters(host)));
  const waiting = reports.filter(({ needsReboot }) => needsReboot);
  if (waiting.length === 0) {
    host.files.remove(host.paths.waits);
  } else if (time === undefined) {
    const fix = "install tzdata there, or give 'rebootHours' the zone's current name";
    postpone(host, waiting, `the first master does not know the time zone ${plan.zone}; ${fix}`);
  } else if (closedSec === 0) {
    return choose(host, plan, state, waiting);
  }
  return WATCH;
}

async function choose(
  host: FirstMaster,
  plan: Plan,
  state: MasterState,
  waiting: readonly Boot[],
): Promise<Outcome> {
  const due = waiting.filter((machine) => ageOf(host, triedFile(host, machine)) >= AGAIN_SEC);
  if (due.length === 0) {
    postpone(host, waiting, ...waiting.map((machine) => readLine(host, triedFile(host, machine))));
    return WATCH;
  }
  const common = await commonBlocker(host, plan);
  const blockerAt = taskBlockers(state, readMasters(host));
  const reasons: string[] = [];
  for (const machine of due) {
    const reason = common ?? blockerAt(machine.address);
    if (reason === undefined) return beginReboot(host, plan, await withRoles(host, machine));
    reasons.push(reason);
  }
  postpone(host, waiting, ...reasons);
  return GO_ON;
}

/** Asks the leader again, as the machine's agent may have registered only just before all were counted. */
async function withRoles(host: FirstMaster, machine: Boot): Promise<Boot> {
  const hasBothRoles =
    !isAgent(host, machine) && activeAgents(await queryLeader(host)).includes(machine.address);
  return hasBothRoles ? { ...machine, hasBothRoles } : machine;
}

/** Records the last of the reasons for `status`. */
function postpone(host: FirstMaster, waiting: readonly Boot[], ...reasons: string[]): void {
  const addresses = waiting.map(({ address }) => address).join(" ");
  const line = `the reboot of ${addresses} for updates was postponed: ${reasons.pop()}`;
  if (line === readLine(host, host.paths.waits)) return;
  host.log(line);
  writeLine(host, host.paths.waits, line);
}

/** The drain takes minutes, so everything is checked again after it. `renew` relies on that: it suspends reboots, then checks the lock. */
async function beginReboot(host: FirstMaster, plan: Plan, machine: Boot): Promise<Outcome> {
  const { address } = machine;
  host.log(`${address} is next to reboot${outageOf(host, machine)}`);
  writeLock(host, "draining", machine);
  if (!(await runForAgent(host, "relieve-agent", machine)))
    return cancel(host, machine, "its tasks could not be moved");
  const reason =
    (await commonBlocker(host, plan, address)) ??
    taskBlockers(await queryLeader(host), readMasters(host))(address);
  if (reason !== undefined) return cancel(host, machine, reason);
  writeLock(host, "ordered", machine);
  return { order: machine };
}

async function followReboot(host: FirstMaster, plan: Plan | undefined, lock: RebootLock): Promise<Outcome> {
  const decision = decideReboot(lock, await examine(host, plan, lock));
  switch (decision.action) {
    case "order":
      return { order: lock };
    case "wait":
      return isOverdue(lock) ? WATCH : GO_ON;
    case "await-balancer":
      writeLock(host, "back", lock);
      return GO_ON;
    case "cancel":
      return cancel(host, lock, decision.reason);
    case "finish":
      return finish(host, lock, decision.reason);
  }
}

async function examine(host: FirstMaster, plan: Plan | undefined, lock: RebootLock): Promise<Findings> {
  const runsTasks = isAgent(host, lock);
  const boot = (await queryMachines(host, [lock.address]))[0]?.boot;
  const hasRebooted = boot !== undefined && boot !== lock.boot;
  const { networkBalancer = false } = readRouterSettings(host.files, host.paths.routerSettings);
  return {
    boot,
    isBack: hasRebooted && (!runsTasks || activeAgents(await queryLeader(host)).includes(lock.address)),
    hasLeft: await hasLeft(host, plan, lock),
    isBehindBalancer: runsTasks && networkBalancer,
    areRebootsOn: plan !== undefined,
  };
}

/** A deploy writes the plan whenever it has added, replaced or removed a machine. Whether all are there is checked before each reboot. */
async function hasLeft(host: FirstMaster, plan: Plan | undefined, lock: RebootLock): Promise<boolean> {
  if (ageOf(host, host.paths.plan) < ageOf(host, host.paths.lock)) return true;
  if (!plan?.isElastic || !isOverdue(lock)) return false;
  return (await checkCluster(host, "gone", lock.name.replace(/\..*/, ""))).hasPassed;
}

/** Until the agent is in use again, the lock stays, and the next pass tries again. */
async function cancel(host: FirstMaster, machine: Boot, reason: string): Promise<Outcome> {
  writeLine(host, triedFile(host, machine), reason);
  host.log(`${machine.address} does not reboot: ${reason}`);
  const isInUse = await runForAgent(host, "reuse-agent", machine);
  if (isInUse || isOverdue({ ageSec: ageOf(host, host.paths.lock) })) host.files.remove(host.paths.lock);
  return GO_ON;
}

function finish(host: FirstMaster, machine: Boot, reason: string): Outcome {
  // This is shown only if the machine still needs a reboot.
  writeLine(host, triedFile(host, machine), "its last reboot has not helped");
  host.log(`${machine.address} ${reason}`);
  host.files.remove(host.paths.lock);
  host.files.remove(host.paths.waits);
  return GO_ON;
}

function triedFile({ paths }: FirstMaster, { address }: Boot): string {
  return `${paths.tried}/${address}`;
}
