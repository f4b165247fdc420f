import type { LabMachine } from "../../../tools/simulation/lab/machine";
import type { LabCluster } from "../lab-cluster";
import { weaveReport } from "../weave-report";

/**
 * Does something that changes no task, no name of a router and no range of addresses.
 *
 * @throws Error with both states, if it has
 */
export async function keepingIdentities(cluster: LabCluster, act: () => Promise<unknown>): Promise<void> {
  const before = await identities(cluster);
  await act();
  await cluster.untilHealthy();
  const after = await identities(cluster);
  if (after !== before)
    throw new Error(`tasks and routers must stay as they are:\n${before}\ngot:\n${after}`);
}

/** A line for each task with its framework, which is new for each start, and for each router. */
async function identities(cluster: LabCluster): Promise<string> {
  const tasks = (await cluster.tasks()).map(
    ({ id, framework, machine }) => `${id} ${framework} ${machine.id}`,
  );
  return [...tasks.sort(), ...(await Promise.all(cluster.all.map(router)))].join("\n");
}

async function router(machine: LabMachine): Promise<string> {
  const { Router, IPAM } = await weaveReport(machine);
  const own = IPAM.Entries.filter(({ Peer }) => Peer === Router.Name);
  return [machine.id, Router.Name, ...own.map(({ Token, Size }) => `${Token}+${Size}`)].join(" ");
}

/** @throws Error unless Docker is installed on exactly these machines */
export async function dockerIsOn(cluster: LabCluster, expected: readonly LabMachine[]): Promise<void> {
  for (const machine of cluster.all) {
    const has = (await machine.run(["test", "-e", "/usr/bin/docker"])).code === 0;
    if (has !== expected.includes(machine))
      throw new Error(`${machine.address} must ${has ? "not " : ""}have Docker`);
  }
}
