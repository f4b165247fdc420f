/** Machines and their programs fail, while the tasks keep trying. */
import { setTimeout as sleep } from "node:timers/promises";
import { within } from "../../../simulation/lab/within";
import { served } from "../cluster-state";
import { killTask } from "../recovery/recoveries";
import { mustSucceed } from "../lab-cluster";
import type { IsolationStack } from "./isolation-stack";

const AGENT_PORT = 5051;
/** After a restart of Mesos, root in a task may reach its own agent for this long. */
const RECONNECT_MS = 10_000;

export async function restartAgent(stack: IsolationStack): Promise<void> {
  const { cluster, probes } = stack;
  await stack.compare();
  let closedAt = Infinity;
  probes.exceptions.push(
    ({ sandbox, round }, { host, port }) =>
      round.began < closedAt && host === sandbox.agent.address && port === AGENT_PORT,
  );
  await cluster.whileTasksGoOn(async () => {
    await Promise.all(
      cluster.agents.map((agent) => mustSucceed(agent, "systemctl", "restart", "mesos-agent")),
    );
    await cluster.untilHealthy();
    closedAt = Date.now() + RECONNECT_MS;
    await stack.compareAfter(closedAt);
  });
}

/** It is the agent of `db`. No other agent can take its replicas of `web` and `open`. */
export async function loseAgent(stack: IsolationStack): Promise<void> {
  const { cluster } = stack;
  await stack.compare();
  const { machine } = await cluster.taskOf("db");
  await machine.pullPlug();
  try {
    const fewer = { web: cluster.agents.length - 1, open: cluster.agents.length - 1 };
    await within(300, "the tasks of the lost agent", async () => {
      // Mesos waits 75 seconds for it, and each look costs processor time.
      await sleep(3000);
      const { state } = await cluster.leading();
      if (state.slaves.some(({ hostname }) => hostname === machine.address))
        throw new Error("it is still registered");
      const now = served(state);
      const lacking = Object.entries({ ...stack.counts, ...fewer }).filter(
        ([name, count]) => now[name] !== count,
      );
      if (lacking.length > 0) throw new Error(`${lacking.map(([name]) => name).join(", ")} must serve`);
    });
    await stack.compare(fewer);
  } finally {
    await machine.switchOn();
    await cluster.untilHealthy();
    await stack.findNodes();
  }
  await stack.compare();
}

export async function loseLeader(stack: IsolationStack): Promise<void> {
  const { cluster } = stack;
  const { master } = await cluster.leading();
  await stack.probes.tryForbidden(stack.counts);
  await master.pullPlug();
  try {
    await cluster.untilServing();
    await killTask(cluster, "shop-api");
    await stack.compare();
  } finally {
    await master.switchOn();
    await cluster.untilHealthy();
    await stack.findNodes();
  }
  await stack.compare();
}

/** The agents also restart the program that loads their rules. */
export async function silenceMasters(stack: IsolationStack): Promise<void> {
  const { cluster, probes } = stack;
  const onMasters = (verb: string) =>
    Promise.all(cluster.masters.map((master) => mustSucceed(master, "systemctl", verb, "mesos-master")));
  await cluster.whileTasksGoOn(async () => {
    await onMasters("stop");
    probes.isDown = ({ port }) => port === 5050;
    try {
      await Promise.all(
        cluster.agents.map((agent) => mustSucceed(agent, "systemctl", "restart", "mesos-network")),
      );
      await stack.compareAfter(Date.now() + 10_000);
    } finally {
      probes.isDown = () => false;
      await onMasters("start");
    }
    await cluster.untilHealthy();
  });
  await stack.compare();
}
