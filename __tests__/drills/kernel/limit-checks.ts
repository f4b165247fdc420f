import { within } from "../../../tools/simulation/lab/within";
import { requireText } from "../require-text";
import { bash, inContainer, inGroupOf, runScript } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import { SMALL_MIB } from "./declared";
import type { KernelStack } from "./kernel-stack";

const SWAP_ON = "fallocate --length 1G /swap && chmod 600 /swap && mkswap --quiet /swap && swapon /swap";
const SWAP_OFF = "swapoff /swap; rm /swap";

/** On an agent with swap, a task that takes more than its memory is killed, and `events` names its limit. */
export async function checkMemory({ cluster, agent, project }: KernelStack): Promise<void> {
  const { id, framework } = await cluster.taskOf("small");
  await runScript(agent, SWAP_ON);
  try {
    await inContainer(agent, id, "touch", "/dev/shm/grow");
    await within(30, "a task with three times its memory", async () => {
      if ((await cluster.taskOf("small")).framework === framework) throw new Error("it still runs");
    });
  } finally {
    await bash(agent, SWAP_OFF);
  }
  await cluster.untilServing();
  requireText("`events`", await sockShop(project, ["events"]), new RegExp(`small.*\\b${SMALL_MIB} MiB`));
}

/** Prints the processes of the caller's container and its limit, the limit of all tasks, and that of the machine. */
const LIMITS = `group=/sys/fs/cgroup$(cut -d : -f 3 /proc/self/cgroup)
cat "$group"/../pids.{current,max} "$group/../../pids.max" /proc/sys/kernel/threads-max`;

/** The kernel counts the processes of a task, and has limits that leave room for the others. To reach one would take minutes here. */
export async function checkProcesses({ cluster, agent }: KernelStack): Promise<void> {
  const { id } = await cluster.taskOf("small");
  const { stdout } = await inGroupOf(agent, id, "bash", "-c", LIMITS);
  const [current = NaN, limit = NaN, ofTasks = NaN, all = NaN] = stdout.split("\n").map(Number);
  if (current > 0 && limit >= 1000 && limit <= all / 4 && ofTasks > limit && ofTasks <= (all * 3) / 4) return;
  throw new Error(
    `a task must be limited to a quarter of the machine's processes, and all to three quarters, got ${JSON.stringify(stdout)}`,
  );
}
