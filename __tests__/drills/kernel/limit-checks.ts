import { METRICS_PORT } from "../../../lib/contracts/ports";
import { within } from "../../../simulation/lab/within";
import { requireText } from "../require-text";
import { bash, inContainer, inGroupOf, mustSucceed, runScript } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import { HOST_LIMIT_MIB, SMALL_MIB } from "./declared";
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

/** A task that may grow sees its limit, by which Java and Node size themselves. Mesos adds 32 MiB for the executor. */
export async function checkVisibleLimit({ project }: KernelStack): Promise<void> {
  const output = await sockShop(project, ["exec", "host", "--", "cat", "/sys/fs/cgroup/memory.max"]);
  const seenMiB = Number(/^\d+$/m.exec(output)?.[0]) / 2 ** 20;
  expect(Math.abs(seenMiB - HOST_LIMIT_MIB)).toBeLessThanOrEqual(32);
}

/** Prints the processes of the caller's container and its limit, the limit of all tasks, and that of the machine. */
const LIMITS = `group=/sys/fs/cgroup$(cut -d : -f 3 /proc/self/cgroup)
cat "$group"/../pids.{current,max} "$group/../../pids.max" /proc/sys/kernel/threads-max`;

const OWN_LIMITS = 'cat "/sys/fs/cgroup$(cut -d : -f 3 /proc/self/cgroup)"/../{cpu,pids}.max';

/** The kernel counts the processes of a task, and has limits that leave room for the others. To reach one would take minutes here. */
export async function checkProcesses({ cluster, agent }: KernelStack): Promise<void> {
  const own = await inGroupOf(agent, (await cluster.taskOf("host")).id, "bash", "-c", OWN_LIMITS);
  requireText("the task's own limits", own.stdout, /^150000 100000\n3\d\d$/m);
  const { id } = await cluster.taskOf("small");
  const { stdout } = await inGroupOf(agent, id, "bash", "-c", LIMITS);
  const [current = NaN, limit = NaN, ofTasks = NaN, all = NaN] = stdout.split("\n").map(Number);
  if (current > 0 && limit >= 1000 && limit <= all / 4 && ofTasks > limit && ofTasks <= (all * 3) / 4) return;
  throw new Error(
    `a task must be limited to a quarter of the machine's processes, and all to three quarters, got ${JSON.stringify(stdout)}`,
  );
}

const OOM_SCORE = 'cat "/proc/$(systemctl show --value --property=MainPID "$1")/oom_score_adj"';

/** Runs the step that an agent takes if it is a master too, because neither machine here has both roles. */
const PROTECT_MASTER = `source <(sed -n '/^protect_master()/,/^}/p' /opt/cdktf-mesos/bin/prepare-agent)
CGROUP=/sys/fs/cgroup NODE_ROLE=master protect_master`;

/** Our units have lower OOM scores than tasks, all tasks have a common limit, and the system has reserved memory. */
export async function checkSystemMemory({ master, agent }: KernelStack): Promise<void> {
  for (const unit of ["mesos-master", "zookeeper", "weave", "mesos-launcher", "ssh"])
    requireText(`the OOM score of ${unit}`, await runScript(master, OOM_SCORE, unit), /^-\d+\n$/);
  await runScript(agent, PROTECT_MASTER);
  const sizes = await runScript(agent, "cat /sys/fs/cgroup/{mesos/memory.max,system.slice/memory.low}");
  requireText("the limit of all tasks, and the protection of the system", sizes, /^(?:[1-9]\d+\n){2}$/);
}

/** The agent's metrics have the processor time and the memory that a task uses. */
export function checkUsage({ agent }: KernelStack): Promise<void> {
  const url = `http://${agent.address}:${METRICS_PORT}/agent`;
  return within(20, url, async () => {
    const page = await mustSucceed(agent, "curl", "--silent", "--show-error", "--max-time", "60", url);
    for (const name of ["cpu_seconds_total", "memory_bytes"])
      requireText("the metrics", page, new RegExp(`^mesos_task_${name}\\{.*task="web".*\\} [0.]*[1-9]`, "m"));
  });
}
