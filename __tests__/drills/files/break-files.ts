import * as fs from "node:fs";
import * as path from "node:path";
import { bash, ClusterNode } from "./booted-cluster";
import { FileCase, TASK } from "./file-cases";
import { PLAYED_CASES } from "./played-cases";
import type { ProbedNodes } from "./probes";

/** Result of removing or changing a file. */
export interface FileOutcome {
  readonly node: string;
  readonly file: string;
  /** Whether a check noticed it, and succeeded again afterwards. */
  readonly missed: boolean;
  /** Output of the check. */
  readonly said: string;
  readonly seconds: number;
}

type Report = (outcome: FileOutcome) => void;

const SCRIPT = fs.readFileSync(path.join(__dirname, "break-file.sh"), "utf8");

/** A case that was played, with its node and its result. */
interface Played {
  readonly node: ClusterNode;
  readonly one: FileCase;
  readonly outcome: FileOutcome;
}

/**
 * Removes or changes each file: one after another on each machine, on all machines at once. Cases that run a task come first and alone,
 * because they need the task that fills the other agent, and that one may end when files are removed there. Cases that no check
 * noticed are repeated at the end, alone, because another machine may have been too busy with its own case.
 */
export async function breakEachFile(
  { master, free, full }: ProbedNodes,
  report: Report,
): Promise<readonly FileOutcome[]> {
  const breakAll = async (node: ClusterNode, cases: readonly FileCase[]) => {
    const played: Played[] = [];
    for (const [one, recovery] of inGroups(cases)) {
      const outcome = await breakFile(node, one, recovery);
      played.push({ node, one, outcome });
      report(outcome);
    }
    return played;
  };
  const [masterTasks, ofMaster] = split(PLAYED_CASES.master);
  const [agentTasks, ofAgents] = split(PLAYED_CASES.agent);
  const first = [...(await breakAll(master, masterTasks)), ...(await breakAll(free, agentTasks))];
  // the agents share the remaining cases, as they have the same files
  const half = (which: number) => ofAgents.filter((_, at) => at % 2 === which);
  const rest = await Promise.all([
    breakAll(master, ofMaster),
    breakAll(free, half(0)),
    breakAll(full, half(1)),
  ]);
  const outcomes: FileOutcome[] = [];
  for (const { node, one, outcome } of [...first, ...rest.flat()])
    outcomes.push(outcome.missed ? outcome : await alone(node, one, report));
  return outcomes;
}

async function alone(node: ClusterNode, one: FileCase, report: Report): Promise<FileOutcome> {
  const outcome = await breakFile(node, one);
  report(outcome);
  return outcome;
}

/**
 * Removes or changes one file of a node, and restores it.
 *
 * @param recovery script that must then succeed
 */
async function breakFile(node: ClusterNode, one: FileCase, recovery = one.check): Promise<FileOutcome> {
  const { file, change = 'rm -f "$FILE"', read = "true", check, words } = one;
  const started = Date.now();
  const { code, stdout, stderr } = await bash(node, SCRIPT, file, change, read, check, words, recovery);
  const said = `${stdout}${stderr}`.trim();
  return { node: node.machine.id, file, missed: code === 0, said, seconds: (Date.now() - started) / 1000 };
}

/**
 * Cases in the order in which one machine plays them, each with the script that must succeed once the file is back. Where only the
 * check reads the files, those with the same check come one after another, and it must succeed after the last of them.
 */
function inGroups(cases: readonly FileCase[]): readonly (readonly [FileCase, recovery: string])[] {
  const unread = cases.filter(({ read }) => read === undefined);
  const groups = [...new Set(unread.map(({ check }) => check))].map((check) =>
    unread.filter((one) => one.check === check),
  );
  return [
    ...groups.flatMap((group) =>
      group.map((one) => [one, one === group.at(-1) ? one.check : "true"] as const),
    ),
    ...cases.filter(({ read }) => read !== undefined).map((one) => [one, one.check] as const),
  ];
}

function split(cases: readonly FileCase[]): [FileCase[], FileCase[]] {
  return [cases.filter(({ check }) => check === TASK), cases.filter(({ check }) => check !== TASK)];
}
