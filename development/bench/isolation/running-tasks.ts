import { createServer } from "node:http";
import { FAILOVER_SEC } from "../../../machines/runtime/model/framework-info";
import type { Agent, Task } from "../../../simulation/mesos/cluster-state";
import { AGENT_PORT } from "../../../simulation/mesos/http/mesos-release";
import { framework, type Labels } from "../large-cluster";
import { SimulatedMesos } from "../launcher/simulated-mesos";

/** Further agents are full with one task. The simulator would stall for seconds while 1,000 offers are declined. */
const WITH_CAPACITY = 50;

/** The simulated Mesos with the tasks of the large cluster, whose launcher has just restarted. To start them would take minutes. */
export class RunningTasks extends SimulatedMesos {
  /** @param labelsOf gives more labels for the task of a number */
  constructor(tasks: number, agentCount?: number, labelsOf?: (number: number) => Labels) {
    super(tasks, agentCount);
    const agents = this.state.agents.map((one, index) =>
      index < WITH_CAPACITY
        ? one
        : { ...one, total: { ...one.total, scalars: { ...one.total.scalars, cpus: 0.2, mem: 256 } } },
    );
    const frameworks = Array.from({ length: tasks }, (_, number) => {
      const one = framework(agents[number % agents.length] as Agent, number, labelsOf?.(number));
      const info = { ...one.info, principal: undefined, failoverSec: FAILOVER_SEC };
      return { ...one, info, process: undefined, active: false };
    });
    this.applyTransition({ state: { ...this.state, agents, frameworks }, effects: [] });
    // The agents report no refused connections.
    createServer((_, response) => response.end()).listen(AGENT_PORT);
  }

  /** Whether the launcher holds all frameworks. */
  get areAllActive(): boolean {
    return this.state.frameworks.every(({ active }) => active);
  }

  /** The tasks on the agent with this address. */
  tasksOn(address: string): Task[] {
    const id = this.state.agents.find((one) => one.address === address)?.id;
    return this.tasks().filter(({ agent }) => agent === id);
  }
}
