import type { LabMachine } from "../../../simulation/lab/machine";
import { within } from "../../../simulation/lab/within";
import type { Drill } from "../harness";
import { inContainer, type LabCluster, mustSucceed, runScript } from "../lab-cluster";
import { killTask, SERVICE } from "./recoveries";

const KEPT_LOGS = "/opt/cdktf-mesos/bin/kept-logs";

/** More than an agent keeps of one output on its disk, in bytes. */
const MUCH = 60_000_000;

const PRINT = 'echo "$1" >>/mnt/mesos/sandbox/stdout';
const PRINT_MUCH = 'yes "$(printf %099d 0)" | head -c "$1" >>/mnt/mesos/sandbox/stdout';

/** Looks only at the end of the journal, because a search through all of it takes many seconds. */
const HAS_ARRIVED =
  'journalctl --namespace=mesos-tasks --lines=2000 --output=cat | grep --fixed-strings -- "$1"';

/** The output of a task can be searched after its end, and does not fill the disk. */
export const KEPT_LOGS_DRILL: Drill<LabCluster> = {
  name: "kept-logs",
  title: "a task's output is kept after it ends, and a task with much output does not fill the disk",
  play,
};

async function play(cluster: LabCluster): Promise<void> {
  const since = Math.floor(Date.now() / 1000);
  const { machine, id, framework } = await cluster.taskOf(SERVICE);
  const word = `drill-${since}`;
  await writeLine(machine, id, word);
  await within(20, "the first line", () => search(machine, id, since, [word]));
  await print(machine, id, PRINT_MUCH, String(MUCH));
  await writeLine(machine, id, `${word}-last`);
  await within(180, "the last line", () => runScript(machine, HAS_ARRIVED, `${word}-last`));
  await within(180, "the disk", () => isFreed(machine, framework));
  await mustSucceed(machine, "systemctl", "restart", "mesos-logs");
  await killTask(cluster);
  await search(machine, id, since, [word, `${word}-last`]);
  await cluster.untilHealthy();
}

/** Writes a line to a task's standard output. */
export function writeLine(machine: LabMachine, task: string, text: string): Promise<void> {
  return print(machine, task, PRINT, text);
}

async function print(machine: LabMachine, task: string, script: string, value: string): Promise<void> {
  const { code, stderr } = await inContainer(machine, task, "bash", "-c", script, "bash", value);
  if (code !== 0) throw new Error(`${task} must write to its output, got exit code ${code}: ${stderr}`);
}

/** @throws Error unless exactly one line has each of these texts */
async function search(
  machine: LabMachine,
  task: string,
  since: number,
  texts: readonly string[],
): Promise<void> {
  const until = String(Math.ceil(Date.now() / 1000) + 1);
  const lines = (await mustSucceed(machine, KEPT_LOGS, SERVICE, String(since), until)).split("\n");
  for (const text of texts) {
    const found = lines.filter((line) => line.endsWith(` ${task.replace(/-\d{14}$/, "")} stdout | ${text}`));
    if (found.length !== 1)
      throw new Error(`one line of ${lines.length} must be ${text}, got ${found.length}`);
  }
}

async function isFreed(machine: LabMachine, framework: string): Promise<void> {
  const script = `du --block-size=1 /var/lib/mesos/agent/slaves/*/frameworks/${framework}/executors/*/runs/*/stdout | cut -f 1`;
  const used = Number(await runScript(machine, script));
  if (!(used < MUCH / 1.5)) throw new Error(`the output of ${SERVICE} takes ${used} bytes`);
}
