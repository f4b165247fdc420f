import { agentsAt } from "../../drains/agents";
import { keepTasks } from "../../drains/move";
import { askLeader } from "../../feed/ask-leader";
import { returnToRoutes } from "../../routes/leaving";
import { type Context, Failure } from "../command";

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
  await askLeader(context, view, { staying: own.map(({ framework }) => framework) });
  await keepTasks(context, view, agent);
}
