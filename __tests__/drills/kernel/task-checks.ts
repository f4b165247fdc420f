import { within } from "../../../simulation/lab/within";
import { launcherScript } from "../../../cli/migration/old-launcher";
import { restartWithoutRegistry } from "../images/without-registry";
import { bash, mustSucceed, runScript } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import type { KernelStack } from "./kernel-stack";

/** The database starts again without its registry, and has its rows. */
export async function restartDatabase({ cluster, project }: KernelStack): Promise<void> {
  await restartWithoutRegistry(cluster, "database", (...args) => sockShop(project, args));
  await cluster.checkApplication();
}

/** Finds the processes of the task `small`, and not its own shell. */
const FIND_SMALL = "pgrep --full '[/]dev/shm/grow'";

/** Removes `small` for good while its agent is away. Mesos forgets that when its master restarts, so the launcher must end the task. */
export async function removeBehindAgent({ cluster, master, agent }: KernelStack): Promise<void> {
  await mustSucceed(agent, "systemctl", "stop", "mesos-agent.socket", "mesos-agent.service");
  await runScript(master, launcherScript("stop-service", "small"));
  await mustSucceed(master, "systemctl", "restart", "mesos-master.service");
  await runScript(agent, FIND_SMALL);
  await mustSucceed(agent, "systemctl", "start", "mesos-agent.service");
  await within(60, "the removed task", async () => {
    if ((await bash(agent, FIND_SMALL)).code !== 1) throw new Error("it still runs");
  });
  await cluster.checkApplication();
}
