import { agentsAt } from "../../drains/agents";
import { moveTasks } from "../../drains/move";
import { withdrawnFrom } from "../../drains/withdrawn";
import { leaveRoutes } from "../../routes/leaving";
import { type Context, Failure } from "../command";

/** Moves those tasks of an agent that can start a successor first, before the agent reboots. The agent stays in the cluster. */
export async function relieveAgent(context: Context, address: string): Promise<void> {
  const agents = await agentsAt(context, address);
  if (agents === undefined)
    throw new Failure(`no master leads, so the tasks on ${address} stay where they are`);
  if (agents.length === 0) context.log(`Mesos knows no agent at ${address}`);
  for (const agent of agents) {
    try {
      const haveMoved = await moveTasks(context, agent);
      if (hasNightlyTurn(context, address)) await requireSuccessors(context, address, haveMoved);
      await leaveRoutes(context, withdrawnFrom(agent, (await context.launcher.view(1)).tasks));
    } finally {
      await context.mesos.changeAgent("REACTIVATE_AGENT", agent);
    }
  }
}

/** `renew` also calls this command. It reboots in any case, and after a failure it would only wait again on each other master. */
function hasNightlyTurn({ files, paths }: Context, address: string): boolean {
  return files.read(paths.rebootTurn)?.startsWith(`draining ${address} `) ?? false;
}

/** No machine may reboot for updates while a task has no healthy successor. `order-reboots` cancels the turn if this command fails. */
async function requireSuccessors(context: Context, address: string, haveMoved: boolean): Promise<void> {
  const { tasks } = await context.launcher.view(0);
  if (!haveMoved || tasks.some((task) => task.isLive && task.isMoving))
    throw new Failure(`${address} must not reboot while a task has no healthy successor`);
}
