/**
 * Queries the agents for their runs of jobs.
 *
 * A new leader has forgotten all runs that ended before, so all agents are asked once after each election: the census. Until the next
 * one, only that leader's launcher starts runs, and an agent is asked only about its own.
 */
import type { Agent, Leader, View } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { type Run, runsIn } from "./runs";

export const NO_LEADER = "no leading master answers";

const AGENTS_AT_ONCE = 50;

/** The runs of each agent that has answered, by its id. */
export async function queryAgents(
  { mesos, clock }: Host,
  agents: readonly Agent[],
): Promise<Map<string, Run[]>> {
  const responses = new Map<string, Run[]>();
  const queue = [...agents];
  const work = async (): Promise<void> => {
    for (let agent = queue.pop(); agent !== undefined; agent = queue.pop()) {
      const tasks = await mesos.agentTasks(agent.endpoint);
      if (tasks !== undefined) responses.set(agent.id, runsIn(tasks, "agent", clock.now()));
    }
  };
  await Promise.all(agents.slice(0, AGENTS_AT_ONCE).map(work));
  return responses;
}

export class Census {
  /** Why it is not complete. */
  public lacks: string | undefined = "the agents have not said yet what they run";
  private readonly responses = new Map<string, Run[]>();

  constructor(
    private readonly host: Host,
    private readonly leader: Leader,
  ) {}

  /** All runs that the agents have reported. A job that is installed later finds its runs here. */
  public runs(): Run[] {
    return [...this.responses.values()].flat();
  }

  /**
   * Asks the agents that have not answered yet. One counts only once it has registered with this leader: from then on, it takes no task
   * from another one.
   *
   * @param learn gets their runs before the census counts as complete
   */
  public async advance(view: View, learn: (runs: Run[]) => void): Promise<void> {
    if (this.lacks === undefined) return;
    const isMissing = ({ id }: Pick<Agent, "id">): boolean => !this.responses.has(id);
    const responses = await queryAgents(this.host, view.agents.filter(isMissing));
    for (const [agent, runs] of responses) this.responses.set(agent, runs);
    learn([...responses.values()].flat());
    const missing = [...view.agents, ...view.awaited].filter(isMissing).length;
    if (missing > 0) this.lacks = `${missing} of the agents have not said since the election what they run`;
    else this.lacks = this.isEarly(view) ? "the leading master waits for its agents" : undefined;
  }

  private isEarly({ agents, askedAt }: View): boolean {
    const { clock, periods } = this.host;
    const { electedAt } = this.leader;
    // An election in the future means that a clock has jumped.
    return agents.length === 0 || (clock.now() >= electedAt && askedAt - electedAt < periods.ELECTED_SEC);
  }
}
