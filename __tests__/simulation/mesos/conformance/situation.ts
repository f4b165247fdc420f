import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Fault } from "../../../../simulation/rehearsal/mesos/faults";
import type { Observation } from "./observation";
import { RECORDED, Recording, recording } from "./recording";
import { type Execution, IS_HEALTHY, IS_SUBSCRIBED, jsonOf, IS_RUNNING, type Stand } from "./stand";

/** A situation that a recorded command leads to, or two of it. */
export interface Situation {
  readonly folder: string;
  /** What the task was called there. */
  readonly task: string;
  /** What its image was called. */
  readonly image?: string;
  readonly isImageMissing?: boolean;
  readonly fault?: Fault;
  readonly copies?: number;
  /** When to look; without it at the end. */
  readonly until?: RegExp;
  /** What is done then; without it the time is over. Settles with HTTP answers, if there are any. */
  readonly end?: (stand: Stand, execution: Execution) => Promise<string | undefined>;
}

/** The recorded situations of a single command, on one master. */
export const SITUATIONS: readonly Situation[] = [
  { folder: "01-finished", task: "done" },
  { folder: "02-failed", task: "fails" },
  { folder: "03-running-image-cni-health", task: "web", image: "busybox", until: IS_HEALTHY },
  { folder: "04-unhealthy", task: "sick", image: "busybox", fault: "unhealthy" },
  { folder: "05-image-missing", task: "noimage", image: "absent:9", isImageMissing: true },
  { folder: "06-network-unknown", task: "nonet", image: "busybox" },
  { folder: "07-offer-too-small", task: "big", until: IS_SUBSCRIBED },
  { folder: "08-task-error", task: "a/b" },
  { folder: "09-teardown-by-hand", task: "torn", until: IS_RUNNING, end: tearDown },
  { folder: "10-sigterm", task: "termed", until: IS_RUNNING, end: terminate },
  { folder: "11-oom", task: "oom", fault: "out-of-memory" },
  { folder: "12-two-copies", task: "twin", until: IS_RUNNING, copies: 2 },
];

/** Names for a replay, and functions to call around it. */
export interface Circumstances {
  readonly cluster: string;
  readonly task: string;
  readonly image: string;
  /** Called before and after the situation's own mesos-execute is started. */
  readonly before?: () => Promise<void>;
  readonly after?: () => Promise<void>;
}

/** The recording of a situation. */
export function recordingOf({ folder, task, image }: Situation): Recording {
  return recording(folder, { [task]: "TASK", ...(image && { [image]: "IMAGE" }), bench: "CLUSTER" });
}

/** Leads a cluster into a situation, by the recorded command, and looks. */
export async function play(
  situation: Situation,
  { args }: Recording,
  stand: Stand,
  circumstances: Circumstances,
): Promise<Observation> {
  const chosen = choose(situation, circumstances);
  const task = chosen[situation.task] ?? "";
  const { fault, until, copies = 1, end = timeOver } = situation;
  await stand.plan(task, fault);
  await writeDefinitions(stand, chosen);
  await circumstances.before?.();
  const command = args.map((arg) => withChosen(arg, { ...chosen, "127.0.0.1": stand.master }));
  const executions = Array.from({ length: copies }, () => stand.execute(command));
  for (const execution of executions) await (until ? execution.prints(until) : execution.exit());
  // it has had its offer once another task got one and has ended
  if (until === IS_SUBSCRIBED) await runOther(stand);
  await circumstances.after?.();

  const seen = { state: await jsonOf(stand, "/state"), tasks: await jsonOf(stand, "/api/v1", GET_TASKS) };
  const ends = until ? await Promise.all(executions.map((execution) => end(stand, execution))) : [];
  const exits = await Promise.all(executions.map((execution) => execution.exit()));
  const answers = ends.find((text) => text !== undefined);
  return {
    ...seen,
    exit: exits[0],
    outputs: executions.map(({ output }) => output),
    answers,
    stateAfter: answers && (await jsonOf(stand, "/state")),
    names: {
      [task]: "TASK",
      ...(situation.image && { [chosen[situation.image] ?? ""]: "IMAGE" }),
      [circumstances.cluster]: "CLUSTER",
    },
  };
}

/** The recorded situations of a task whose agent is lost. Without partition awareness its mesos-execute ends, else it waits. */
export const LOST_AGENTS = [
  { folder: "13-agent-lost-checkpoint-partition-aware", task: "pa", isPartitionAware: true },
  { folder: "14-agent-lost-checkpoint-no-partition-aware", task: "npa", isPartitionAware: false },
];

/** Loses the agent of a task; where its mesos-execute waits, the master starts again too. */
export async function playLostAgent(
  { isPartitionAware }: (typeof LOST_AGENTS)[0],
  stand: Stand,
  task: string,
): Promise<Observation> {
  const flags = ["--checkpoint", ...(isPartitionAware ? [] : ["--no-partition_aware"])];
  const execution = stand.execute([`--master=${stand.master}:5050`, `--name=${task}`, ...LASTING, ...flags]);
  await execution.prints(IS_RUNNING);
  await stand.loseAgents();
  if (isPartitionAware) {
    await execution.prints(/TASK_UNREACHABLE/);
    await stand.restartMaster();
    await execution.prints(IS_SUBSCRIBED, 2);
    await timeOver(stand, execution);
  }
  return { exit: await execution.exit(), outputs: [execution.output], names: { [task]: "TASK" } };
}

/** Flags of a task that goes on. */
export const LASTING = ["--command=exec sleep 300", "--resources=cpus:0.1;mem:32"];

/** Ends it as `timeout` does when the time is over. */
export async function timeOver(_: Stand, execution: Execution): Promise<undefined> {
  await execution.signal("ALRM");
}

/** Ends it as systemd does, after which its framework is gone. */
async function terminate(stand: Stand, execution: Execution): Promise<undefined> {
  await execution.signal("TERM");
  await execution.exit();
  const isThere = async () => {
    const { frameworks } = (await jsonOf(stand, "/state")) as { frameworks: { id: string }[] };
    return frameworks.some(({ id }) => id === execution.framework);
  };
  while (await isThere()) await sleep(100);
}

/** Tears its framework down, and tries it once more. */
async function tearDown(stand: Stand, execution: Execution): Promise<string> {
  const ask = () => stand.ask("/teardown", "--include", "--data", `frameworkId=${execution.framework}`);
  return (await ask()) + (await ask());
}

const GET_TASKS = ["--header", "Content-Type: application/json", "--data", '{"type":"GET_TASKS"}'];

async function runOther(stand: Stand): Promise<void> {
  const task = ["--name=other", "--command=true", "--resources=cpus:0.1;mem:32"];
  await stand.execute([`--master=${stand.master}:5050`, ...task]).exit();
}

/** New names for the task and its image in a replay. */
function choose({ task, image, isImageMissing }: Situation, now: Circumstances): Record<string, string> {
  return {
    // the rest of the name may be what is refused
    [task]: task.replace(/^\w+/, now.task),
    ...(image && { [image]: isImageMissing ? `weaveworksdemos/absent-${now.task}:9` : now.image }),
  };
}

/** A text with the words that were chosen in place of those that were recorded. */
function withChosen(text: string, chosen: Readonly<Record<string, string>>): string {
  return Object.entries(chosen).reduce(
    (soFar, [word, now]) => soFar.replace(new RegExp(`(?<![\\w-])${word}(?![\\w-])`, "g"), now),
    text,
  );
}

/** The recorded definitions, with a command that every image of the simulators can run. */
async function writeDefinitions(stand: Stand, chosen: Readonly<Record<string, string>>): Promise<void> {
  for (const name of ["web", "sick"]) {
    const text = fs.readFileSync(path.join(RECORDED, `${name}.task.json`), "utf8");
    const definition = JSON.parse(withChosen(text, chosen)) as { command: object };
    const command = { ...definition.command, arguments: ["/bin/sh", "-c", stand.webServer] };
    const file = `/etc/mesos-task/${chosen[name] ?? name}.json`;
    await stand.write(file, JSON.stringify({ ...definition, command }));
  }
}
