import { within } from "../../../tools/simulation/lab/within";
import { requireText } from "../containers/container-stack";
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
    await inContainer(agent, id, "touch", "/tmp/grow");
    await within(30, "a task with three times its memory", async () => {
      if ((await cluster.taskOf("small")).framework === framework) throw new Error("it still runs");
    });
  } finally {
    await bash(agent, SWAP_OFF);
  }
  await cluster.untilServing();
  requireText("`events`", await sockShop(project, ["events"]), new RegExp(`small.*\\b${SMALL_MIB} MiB`));
}

/** Prints the limit of the caller's container, and how many threads the machine allows. */
const LIMITS = `group=/sys/fs/cgroup$(cut -d : -f 3 /proc/self/cgroup)
cat "$group/../pids.max" /proc/sys/kernel/threads-max`;

/** The kernel limits the processes of a task to a part of those that the machine allows. */
export async function checkProcesses({ cluster, agent }: KernelStack): Promise<void> {
  const { id } = await cluster.taskOf("small");
  const { stdout } = await inGroupOf(agent, id, "bash", "-c", LIMITS);
  const [limit = NaN, all = NaN] = stdout.split("\n").map(Number);
  if (limit >= 1000 && limit <= all / 4) return;
  throw new Error(
    `a task must be limited to between 1000 and ${all / 4} processes, got ${JSON.stringify(stdout)}`,
  );
}
