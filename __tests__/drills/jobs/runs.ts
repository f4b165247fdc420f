import * as fs from "node:fs";
import * as path from "node:path";
import type { LabMachine } from "../../../simulation/lab";

const SANDBOXES = "/var/lib/mesos/agent/slaves";

/** A start of `work.sh`, as its sandbox shows it. Times are in seconds since 1970. */
export interface SeenRun {
  /** Name of its job or service. */
  readonly job: string;
  readonly task: string;
  readonly agent: LabMachine;
  /** Path at which the host reaches its sandbox. */
  readonly sandbox: string;
  readonly version: string;
  readonly began: number;
  /** Its last sign of life. */
  readonly seen: number;
  /** Whether it has reached its end, instead of still running or being killed. */
  readonly isComplete: boolean;
}

/** All runs of a job or service on the agents that are on, in the order in which they began. No master is asked. */
export function runsOn(agents: readonly LabMachine[], name: string): SeenRun[] {
  const isOurs = (folder: string) => new RegExp(`/${name}-\\d+-\\d{14}$`).test(folder);
  return agents
    .flatMap((agent) =>
      foldersIn(agent.file(SANDBOXES))
        .flatMap((folder) => foldersIn(`${folder}/frameworks`))
        .flatMap((folder) => foldersIn(`${folder}/executors`).filter(isOurs))
        .flatMap((executor) =>
          foldersIn(`${executor}/runs`).flatMap((sandbox) => runIn(sandbox, path.basename(executor), agent)),
        ),
    )
    .sort((one, other) => one.began - other.began);
}

/** @throws Error if a try has run twice, or two runs side by side */
export function refuseRepeated(runs: readonly SeenRun[]): void {
  runs.forEach((run, index) => {
    const before = runs.slice(0, index);
    if (before.some(({ task }) => task === run.task)) throw new Error(`${run.task} has run twice`);
    const beside = before.find(({ seen }) => seen >= run.began);
    if (beside !== undefined) throw new Error(`${run.task} has run beside ${beside.task}`);
  });
}

/** Makes a run exit with a code. */
export function endRun({ sandbox }: SeenRun, code = 0): void {
  fs.writeFileSync(path.join(sandbox, "end"), String(code));
}

/** When a run was due: the time in the name of its task. */
export function dueOf({ task }: SeenRun): number {
  return Date.parse(task.slice(-14).replace(/(....)(..)(..)(..)(..)(..)/, "$1-$2-$3T$4:$5:$6Z")) / 1000;
}

function runIn(sandbox: string, task: string, agent: LabMachine): SeenRun[] {
  const file = path.join(sandbox, "times");
  const lines = fs.existsSync(file) ? fs.readFileSync(file, "utf8").split("\n").slice(0, -1) : [];
  if (lines.length === 0) return [];
  const [[began, version = ""] = [], [seen, mark] = []] = [lines[0], lines.at(-1)].map((line) =>
    line?.split(" "),
  );
  const job = task.replace(/-\d+-\d+$/, "");
  return [
    {
      job,
      task,
      agent,
      sandbox,
      version,
      began: Number(began),
      seen: Number(seen),
      isComplete: mark === "end",
    },
  ];
}

/** Without links, such as `latest`. */
function foldersIn(folder: string | undefined): string[] {
  if (folder === undefined || !fs.existsSync(folder)) return [];
  const entries = fs.readdirSync(folder, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => path.join(folder, name));
}
