/** The commands that move the tasks of an agent before it is removed or rebooted. */
import { agentsAt, withdrawnFrom } from "../../drains/agents";
import { insist, removeAgent } from "../../drains/drain";
import { cancelMoves, moveTasks } from "../../drains/move";
import { callLeader } from "../../feed/call-leader";
import { leaveRoutes, returnToRoutes } from "../../routes/leaving";
import { type Context, Failure } from "../command";

/**
 * Moves the tasks of an agent that is about to be removed. Tasks that may run beside a successor get one first. Then Mesos ends the rest
 * and forgets the agent, and the launcher starts them elsewhere. Does nothing if the leading master does not know the agent.
 */
export async function drainAgent(context: Context, address: string): Promise<void> {
  const agents = await insist(context, () => agentsAt(context, address));
  if (agents === undefined)
    throw new Failure(
      `no master leads; the tasks on ${address} start elsewhere once a new leader has noticed that the agent is gone`,
    );
  for (const agent of agents) {
    context.log(`moving the tasks of ${address} to other agents`, "routine");
    await moveTasks(context, agent);
    await leaveRoutes(context, (task) => task.agent === agent);
    await removeAgent(context, address, agent);
  }
}

/** Moves those tasks of an agent that can start a successor first, before the agent reboots. The agent stays in the cluster. */
export async function relieveAgent(context: Context, address: string): Promise<void> {
  const agents = await agentsAt(context, address);
  if (agents === undefined)
    throw new Failure(`no master leads, so the tasks on ${address} stay where they are`);
  if (agents.length === 0) context.log(`Mesos knows no agent at ${address}`);
  for (const agent of agents) {
    try {
      const haveMoved = await moveTasks(context, agent);
      if (hasRebootLock(context, address)) await requireSuccessors(context, address, haveMoved);
      await leaveRoutes(context, withdrawnFrom(agent, (await context.launcher.view(1)).tasks));
    } finally {
      await context.mesos.changeAgent("REACTIVATE_AGENT", agent);
    }
  }
}

/** `renew` also calls this command. It reboots in any case, and after a failure it would only wait again on each other master. */
function hasRebootLock({ files, paths }: Context, address: string): boolean {
  return files.read(paths.rebootLock)?.startsWith(`draining ${address} `) ?? false;
}

/** No machine may reboot for updates while a task has no healthy successor. `order-reboots` cancels the reboot if this command fails. */
async function requireSuccessors(context: Context, address: string, haveMoved: boolean): Promise<void> {
  const { tasks } = await context.launcher.view(0);
  if (!haveMoved || tasks.some((task) => task.isLive && task.isMoving))
    throw new Failure(`${address} must not reboot while a task has no healthy successor`);
}

/** Undoes `relieve-agent` for an agent that does not reboot after all: it gets tasks again, and the routers use its replicas. */
export async function reuseAgent(context: Context, address: string): Promise<void> {
  const agents = await agentsAt(context, address);
  if (agents === undefined) throw new Failure(`no master leads, so ${address} may get no tasks`);
  for (const agent of agents) await reuse(context, agent);
}

/** @param agent its id */
export async function reuse(context: Context, agent: string): Promise<void> {
  // Mesos refuses this for an agent that is not deactivated.
  await context.mesos.changeAgent("REACTIVATE_AGENT", agent);
  const view = await context.launcher.view(0);
  const own = view.tasks.filter((task) => task.agent === agent);
  returnToRoutes(context, own);
  await callLeader(context, view, { staying: own.map(({ framework }) => framework) });
  await cancelMoves(context, view, agent);
}
