import type { LabMachine } from "../../../simulation/lab/machine";
import { within } from "../../../simulation/lab/within";
import { type LabCluster, LAUNCHER, runScript } from "../lab-cluster";

const DRAIN = `${LAUNCHER}/bin/drain-agent`;

/** Makes a machine register as a new agent, because Mesos does not accept one back that it has marked gone. */
const FORGET = "systemctl stop mesos-agent && rm -r /var/lib/mesos/agent/meta && systemctl start mesos-agent";

/** Drains an agent, as Terraform does before it removes one. Here the machine stays, and joins again as a new agent. */
export async function drainAgent(cluster: LabCluster, agent: LabMachine): Promise<void> {
  const { master } = await cluster.leading();
  const said = await runScript(master, '"$1" "$2" 2>&1', DRAIN, agent.address);
  if (said.includes("giving up")) throw new Error(`${agent.address} must become empty, got ${said.trim()}`);
  await runScript(agent, FORGET);
  await registeredAgain(cluster, agent);
}

async function registeredAgain(cluster: LabCluster, { address }: LabMachine): Promise<void> {
  await within(60, address, async () => {
    const { slaves } = (await cluster.leading()).state;
    if (!slaves.some(({ hostname }) => hostname === address)) throw new Error("it is not registered");
  });
}
