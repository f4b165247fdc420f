import * as fs from "node:fs";
import * as path from "node:path";
import { within } from "../../../simulation/lab/within";
import { runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { memoryTable, ownProcesses, sumOf } from "./memory-table";
import type { ServerStack } from "./server-stack";

/** The most memory for our processes at rest, with the helpers of all tasks. */
const MOST_MIB = 600;

const PROTECTED = "mesos-master zookeeper weave mesos-launcher ssh";
const MAIN_IDS = `systemctl show --property=Id,MainPID ${PROTECTED} mesos-agent mesos-network mesos-router`;
const TASK_SCORES = `for id in $(find /sys/fs/cgroup/mesos -name cgroup.procs -exec cat {} +); do cat /proc/$id/oom_score_adj || true; done`;

/**
 * Prints the memory of each of our programs.
 *
 * @throws Error if their sum is too large
 */
export async function measureMemory({ server, print }: ServerStack): Promise<void> {
  const script = fs.readFileSync(path.join(__dirname, "processes.sh"), "utf8");
  const rows = await within(60, "the end of all starts", async () => {
    const output = await runScript(server.machine, script);
    if (output.includes("\tmesos-execute\t")) throw new Error("mesos-execute still runs");
    return ownProcesses(output);
  });
  const sum = sumOf("all", rows);
  for (const line of memoryTable([...rows, sum])) print(`        ${line}`);
  requireText("the measured programs", rows.map(({ name }) => name).join(), /mesos-master: /);
  expect(sum.mesosFiles).toBeGreaterThan(0);
  expect(sum.pss).toBeLessThanOrEqual(MOST_MIB);
}

/** @throws Error unless a job that asks for more than the host has is killed, while our units and all other tasks go on */
export async function fillMemory(stack: ServerStack): Promise<void> {
  const { machine } = stack.server;
  requireText("the OOM scores of tasks", await runScript(machine, TASK_SCORES), /^(?:\d+\n)+$/);
  const before = await runScript(machine, MAIN_IDS);
  await stack.cluster.whileTasksGoOn(async () => {
    const { output } = await stack.project.cdktfMesos(["run", "greedy"]);
    requireText("the end of the job", output, /ran out of memory|status 137|signal Killed/);
    await stack.cluster.untilHealthy();
  });
  requireText("the processes of our units", await runScript(machine, MAIN_IDS), before);
}
