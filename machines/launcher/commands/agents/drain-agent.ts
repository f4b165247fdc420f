import { agentsAt } from "../../drains/agents";
import { insist, removeAgent } from "../../drains/drain";
import { moveTasks } from "../../drains/move";
import { leaveRoutes } from "../../routes/leaving";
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
