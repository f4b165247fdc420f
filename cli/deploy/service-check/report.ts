/** Describes the state of a cluster, with the commands to run next. */
import { stoppedRemark } from "../../../machines/protocol/requests/operations";
import { shellWord } from "../../../lib/contracts/shell-word";
import type { MasterResponse } from "./query-masters";
import type { Finding } from "./findings";
import { isWorking, type Outcome } from "./settle";

/** The command lines that fit a project and its cluster. */
export interface Advice {
  /** A command for the cluster, such as `status`. */
  command(args: string): string;
  /** The deploy that the user has run; with a flag, for these services if there are any. */
  deploy(flag?: "repair" | "pull", services?: readonly string[]): string;
  /** Whether the program sets up its masters. */
  readonly ownsMachines: boolean;
}

/** Lines for people. A deploy fails if there are problems. */
export interface CheckReport {
  readonly notes: readonly string[];
  readonly problems: readonly string[];
  readonly next: readonly string[];
}

/** Number of services for which commands that show the cause are listed. */
const EXPLAINED = 3;

/** The report on one cluster. */
export function checkReport({ responses, findings }: Outcome, advice: Advice): CheckReport {
  const faults = responses.filter((one) => !isWorking(one)).map((one) => masterFault(one, advice));
  if (findings === undefined)
    return { notes: [], problems: faults.map(({ text }) => text), next: faults.flatMap(({ next }) => next) };
  const failed = findings.filter(({ problem }) => problem !== undefined);
  const down = namesOf(failed.filter(({ problem }) => problem?.kind !== "definition")).slice(0, EXPLAINED);
  const causes = down.flatMap((name) => [`logs ${name}`, `events ${name}`]);
  // A repair leaves a task alone while it runs.
  const unhealthy = namesOf(failed.filter(({ problem }) => problem?.kind === "unhealthy"));
  return {
    notes: [...deliberate(findings, advice), ...faults.map(({ text }) => `warning: ${text}`)],
    problems: failed.map(({ name, problem }) => `${name}: ${problem?.text}`),
    next: [
      ...(down.length > 0 ? [...causes, "status"].map((args) => advice.command(args)) : []),
      ...(unhealthy.length > 0 ? [advice.command(`restart ${unhealthy.join(" ")}`)] : []),
      // by name, so that it undoes no stop or rollback of another service
      ...(failed.length > 0 ? [advice.deploy("repair", namesOf(failed))] : []),
    ],
  };
}

function namesOf(findings: readonly Finding[]): string[] {
  return findings.map(({ name }) => name);
}

/** Names what the user has stopped or rolled back. */
function deliberate(findings: readonly Finding[], advice: Advice): string[] {
  return findings.flatMap(({ name, isJob, isStopped, stoppedFor, rollback }) => {
    if (stoppedFor) return stoppedRemark(name, stoppedFor);
    if (isStopped) {
      const start = isJob ? advice.deploy("repair", [name]) : advice.command(`start ${name}`);
      return `${name} is stopped; to start it: ${start}`;
    }
    if (rollback === undefined) return [];
    const undo = advice.deploy(rollback.isTag ? "pull" : "repair", [name]);
    return `${name} is rolled back to version ${rollback.version}; to undo that: ${undo}`;
  });
}

function masterFault(
  { name, fault, error = "" }: MasterResponse,
  advice: Advice,
): { text: string; next: string[] } {
  const onIt = (line: string) => advice.command(`ssh ${shellWord(name)} -- sudo ${line}`);
  // This error has its own advice.
  if (fault === "changed-host-key")
    return { text: `${name} cannot be reached: ${error}`, next: [advice.deploy()] };
  if (fault === "unreachable")
    return {
      text:
        `${name} cannot be reached: ${error}` +
        "\n  Start it if it is down, and check that its firewall lets this computer log in." +
        `\n  If it is a host of your own that is lost, put a new server's address into your program, and run: ${advice.command("recover")}`,
      next: [advice.deploy()],
    };
  if (fault === "blank" && advice.ownsMachines)
    return {
      text: `${name} has none of the cluster's files, so it must be set up again`,
      next: [advice.command("recover")],
    };
  if (fault === "no-leader")
    return {
      text: `${name} finds no leading Mesos master, so nothing restarts a task that fails`,
      next: [
        onIt("journalctl -n 50 -u zookeeper -u mesos-master"),
        onIt("systemctl start zookeeper mesos-master"),
        advice.deploy(),
      ],
    };
  if (fault === undefined)
    return {
      text: `the launcher does not run on ${name}`,
      next: [
        onIt("journalctl -n 50 -u mesos-launcher"),
        onIt("systemctl restart mesos-launcher"),
        advice.deploy(),
      ],
    };
  return {
    text: `the launcher on ${name} is missing or damaged${error && `: ${error}`}`,
    next: [advice.deploy("repair")],
  };
}
