/** Carries out the rules of reboots, one pass in each process. All that a later pass needs is in files. */
import type { MasterState } from "../../runtime/model/mesos-json";
import { readRouterSettings } from "../../runtime/router/routes";
import type { FirstMaster } from "./first-master";
import { closedFor } from "./hours";
import { commonObstacle, taskObstacles } from "./obstacles";
import { checkCluster, runForAgent, timeOfDay } from "./programs";
import {
  ageOf,
  isAgent,
  outageOf,
  type Plan,
  readLine,
  readMasters,
  readPlan,
  readTurn,
  writeLine,
  writeTurn,
} from "./records";
import { askLeader, askMachines } from "./survey";
import {
  activeAgents,
  AGAIN_SEC,
  type Boot,
  decideTurn,
  type Findings,
  isOverdue,
  orderOfTurns,
  type Turn,
} from "./turn-rules";

/** The machine that is to reboot now, or else for how long no further pass is needed, unless the plan changes. */
export type Outcome = { readonly order: Boot } | { readonly restSec: number };

const GO_ON = { restSec: 0 };
/** While only an update, or the owner of the cluster, can change anything. */
const WATCH = { restSec: 60 };

export async function takeStep(host: FirstMaster): Promise<Outcome> {
  const [plan, turn] = [readPlan(host), readTurn(host)];
  if (turn !== undefined) return followTurn(host, plan, turn);
  return plan === undefined ? WATCH : look(host, plan);
}

/** Outside the hours, it only finds out whether machines still wait. */
async function look(host: FirstMaster, plan: Plan): Promise<Outcome> {
  const time = await timeOfDay(host, plan.zone);
  const closedSec = time === undefined ? 0 : closedFor(plan.hours, time);
  if (closedSec > 0 && !host.files.exists(host.paths.waits)) return { restSec: closedSec };
  const state = await askLeader(host);
  if (state === undefined) return WATCH;
  const reports = await askMachines(host, orderOfTurns(state, readMasters(host)));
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
  const common = await commonObstacle(host, plan);
  const obstacleAt = taskObstacles(state, readMasters(host));
  const reasons: string[] = [];
  for (const machine of due) {
    const reason = common ?? obstacleAt(machine.address);
    if (reason === undefined) return beginTurn(host, plan, await withRoles(host, machine));
    reasons.push(reason);
  }
  postpone(host, waiting, ...reasons);
  return GO_ON;
}

/** Asks the leader again, as the machine's agent may have registered only just before all were counted. */
async function withRoles(host: FirstMaster, machine: Boot): Promise<Boot> {
  const hasBothRoles =
    !isAgent(host, machine) && activeAgents(await askLeader(host)).includes(machine.address);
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
async function beginTurn(host: FirstMaster, plan: Plan, machine: Boot): Promise<Outcome> {
  const { address } = machine;
  host.log(`${address} is next to reboot${outageOf(host, machine)}`);
  writeTurn(host, "draining", machine);
  if (!(await runForAgent(host, "relieve-agent", machine)))
    return cancel(host, machine, "its tasks could not be moved");
  const reason =
    (await commonObstacle(host, plan, address)) ??
    taskObstacles(await askLeader(host), readMasters(host))(address);
  if (reason !== undefined) return cancel(host, machine, reason);
  writeTurn(host, "ordered", machine);
  return { order: machine };
}

async function followTurn(host: FirstMaster, plan: Plan | undefined, turn: Turn): Promise<Outcome> {
  const decision = decideTurn(turn, await examine(host, plan, turn));
  switch (decision.action) {
    case "order":
      return { order: turn };
    case "wait":
      return isOverdue(turn) ? WATCH : GO_ON;
    case "await-balancer":
      writeTurn(host, "back", turn);
      return GO_ON;
    case "cancel":
      return cancel(host, turn, decision.reason);
    case "finish":
      return finish(host, turn, decision.reason);
  }
}

async function examine(host: FirstMaster, plan: Plan | undefined, turn: Turn): Promise<Findings> {
  const runsTasks = isAgent(host, turn);
  const boot = (await askMachines(host, [turn.address]))[0]?.boot;
  const hasRebooted = boot !== undefined && boot !== turn.boot;
  const { networkBalancer = false } = readRouterSettings(host.files, host.paths.routerSettings);
  return {
    boot,
    isBack: hasRebooted && (!runsTasks || activeAgents(await askLeader(host)).includes(turn.address)),
    hasLeft: await hasLeft(host, plan, turn),
    isBehindBalancer: runsTasks && networkBalancer,
    areRebootsOn: plan !== undefined,
  };
}

/** A deploy writes the plan whenever it has added, replaced or removed a machine. Whether all are there is checked before each reboot. */
async function hasLeft(host: FirstMaster, plan: Plan | undefined, turn: Turn): Promise<boolean> {
  if (ageOf(host, host.paths.plan) < ageOf(host, host.paths.turn)) return true;
  if (!plan?.isElastic || !isOverdue(turn)) return false;
  return (await checkCluster(host, "gone", turn.name.replace(/\..*/, ""))).holds;
}

/** Until the agent is in use again, the lock stays, and the next pass tries again. */
async function cancel(host: FirstMaster, machine: Boot, reason: string): Promise<Outcome> {
  writeLine(host, triedFile(host, machine), reason);
  host.log(`${machine.address} does not reboot: ${reason}`);
  const isInUse = await runForAgent(host, "reuse-agent", machine);
  if (isInUse || isOverdue({ ageSec: ageOf(host, host.paths.turn) })) host.files.remove(host.paths.turn);
  return GO_ON;
}

function finish(host: FirstMaster, machine: Boot, reason: string): Outcome {
  // This is shown only if the machine still needs a reboot.
  writeLine(host, triedFile(host, machine), "its last reboot has not helped");
  host.log(`${machine.address} ${reason}`);
  host.files.remove(host.paths.turn);
  host.files.remove(host.paths.waits);
  return GO_ON;
}

function triedFile({ paths }: FirstMaster, { address }: Boot): string {
  return `${paths.tried}/${address}`;
}
