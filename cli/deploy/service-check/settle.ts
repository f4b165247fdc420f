/** Waits for problems that may end by themselves, such as a restart or an election. */
import type { MasterResponse } from "./query-masters";
import { type Expected, type Finding, findingOf } from "./findings";

/** Time in seconds for which a service may be down. The tasks of a lost agent start elsewhere after 75. */
const DOWN_SEC = 100;

/** Time in seconds for the election of a leader, or the restart of a launcher. */
const ELECTION_SEC = 45;

/** Seconds between two queries. A service that was down must stay healthy for this long, because one that keeps crashing runs now and then. */
const PAUSE_SEC = 5;

/** The masters of a cluster, and the time. */
export interface Watch {
  query(): Promise<MasterResponse[]>;
  /** In seconds. */
  now(): number;
  sleep(seconds: number): Promise<void>;
  /** Shows what it waits for. */
  report(text: string): void;
}

/** The state of a cluster. */
export interface Outcome {
  readonly responses: readonly MasterResponse[];
  /** Undefined if no master manages the services. */
  readonly findings?: readonly Finding[];
}

/** Whether a master knows what runs, and can restart it. */
export function isWorking({ replicas }: MasterResponse): boolean {
  return replicas?.every((replica) => !replica.launcher_down) ?? false;
}

/** Polls the masters until everything runs, or a problem has lasted for too long. If nothing is wrong, it polls only once. */
export async function settle(expected: readonly Expected[], watch: Watch): Promise<Outcome> {
  const began = watch.now();
  let [workedAt, reported] = [began, ""];
  let last: readonly Finding[] = [];
  const done = new Map<string, Finding>();
  for (;;) {
    const responses = await watch.query();
    const working = responses.filter(isWorking);
    let awaited = "a leading master and its launcher";
    if (working.length === 0) {
      const mayRecover = responses.some(({ fault }) => fault === undefined || fault === "no-leader");
      if (!mayRecover || watch.now() - workedAt >= ELECTION_SEC) return { responses };
    } else {
      workedAt = watch.now();
      const current = expected.map((one) => done.get(one.name) ?? findingOf(one, working));
      const findings = current.map((one, index) => withHistory(one, last[index]));
      last = current;
      for (const one of findings) if (one.problem === undefined) done.set(one.name, one);
      const open = findings.filter(({ problem }) => problem !== undefined);
      if (open.length === 0 || open.some((one) => workedAt - began >= limitOf(one)))
        return { responses, findings };
      awaited = open.map(({ name }) => name).join(", ");
    }
    if (awaited !== reported) watch.report((reported = awaited));
    await watch.sleep(PAUSE_SEC);
  }
}

/** A service that had a problem counts as healthy only if the same tasks were healthy at the last query too. */
function withHistory(now: Finding, before?: Finding): Finding {
  if (before === undefined || now.isStopped || now.problem?.kind === "definition") return now;
  if (now.runs !== before.runs && now.problem?.kind !== "down")
    return { ...now, problem: { kind: "down", text: "it has just restarted" } };
  return { ...now, problem: now.problem ?? before.problem };
}

function limitOf({ problem, startTimeoutSec = 0 }: Finding): number {
  if (problem?.kind === "definition") return 0;
  return Math.max(DOWN_SEC, problem?.kind === "starting" ? startTimeoutSec : 0);
}
