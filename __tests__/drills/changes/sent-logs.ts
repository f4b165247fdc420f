import type { Lab } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { writeLine } from "../recovery/kept-logs";
import { type LabCluster, mustSucceed } from "../lab-cluster";

/** Log group of a cluster with the default name. */
const GROUP = "sock-shop-task-logs";

const UNIT = "mesos-cloudwatch";

/** How long a line may take from a task to CloudWatch, in seconds. */
const SENDING_SEC = 60;

/**
 * Writes lines as one task of each agent that has tasks, before and after a restart of the unit that sends them.
 *
 * @throws Error unless each line is in the task's stream exactly once
 */
export async function sendLogs(cluster: LabCluster, lab: Lab): Promise<void> {
  const tasks = await cluster.tasks();
  const chosen = cluster.agents.flatMap(
    (agent) => tasks.find(({ machine }) => machine.id === agent.id) ?? [],
  );
  if (chosen.length < 2) throw new Error(`at least 2 agents must run a task, got ${chosen.length}`);
  await Promise.all(
    chosen.map(async ({ machine, id }) => {
      const stream = id.replace(/-(\d+)-\d{14}$/, "/$1");
      const arrived = (text: string) => () => {
        const count = lab.logTexts(GROUP, stream).filter((line) => line === text).length;
        if (count !== 1) throw new Error(`${text} must be in ${stream} once, got ${count}`);
        return Promise.resolve();
      };
      await writeLine(machine, id, `${id} first`);
      await within(SENDING_SEC, stream, arrived(`${id} first`));
      await mustSucceed(machine, "systemctl", "restart", UNIT);
      await writeLine(machine, id, `${id} last`);
      await within(SENDING_SEC, stream, arrived(`${id} last`));
      await arrived(`${id} first`)();
    }),
  );
}
