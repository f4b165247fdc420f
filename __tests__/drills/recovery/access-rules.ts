import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { LabMachine } from "../../../simulation/lab/machine";
import { plural } from "../../../lib/contracts/plural";
import { bash, type LabCluster } from "../lab-cluster";

const SCRIPT = readFileSync(path.join(__dirname, "access-rules.sh"), "utf8");

/** Accounts whose passwords are on an agent. */
const ACCOUNTS = ["agent", "operator"];

/**
 * Checks that an intruder on an agent can change nothing, neither with the agent's passwords nor without one.
 *
 * @throws Error with the attempt that was not refused
 */
export async function refusesOthers(cluster: LabCluster): Promise<void> {
  const { master, state } = await cluster.leading();
  const agent = cluster.agents[0] as LabMachine;
  const tries = async (what: string[], words: string) => {
    const { stdout } = await bash(agent, SCRIPT, ...what);
    if (!stdout.includes(words))
      throw new Error(`${what.join(" ")} must get ${words}, got ${stdout.trim().slice(0, 2000)}`);
  };
  for (const name of ["nobody", ...ACCOUNTS]) {
    const known = ACCOUNTS.includes(name);
    for (const [where, what] of changes(state.frameworks[0]?.id, state.slaves[0]?.id))
      await tries(["change", name, `${master.address}:5050/${where}`, what], known ? "403" : "401");
    const words = known ? "Not authorized to register framework" : "401 Unauthorized";
    await tries(["execute", name, master.address], words);
  }
  if (!(await logsStranger(master, agent)))
    throw new Error("the master must refuse an agent without a password, and has logged nothing");
  const { slaves } = (await cluster.leading()).state;
  if (slaves.length !== state.slaves.length)
    throw new Error(`${plural(state.slaves.length, "agent")} must be known, got ${slaves.length}`);
}

/** Starts an agent without a password, and returns whether the master has logged that: it does not answer such an agent. */
async function logsStranger(master: LabMachine, agent: LabMachine): Promise<boolean> {
  // on a busy host, the agent may need longer to start
  for (const seconds of [4, 12, 36]) {
    await bash(agent, SCRIPT, "stranger", master.address, String(seconds));
    const logged = await bash(
      master,
      "journalctl --unit=mesos-master --output=cat | grep 'is not authenticated'",
    );
    if (logged.code === 0) return true;
  }
  return false;
}

/** All requests that would change something on a master, for a framework and an agent that exist. */
function changes(framework = "", agent = ""): [where: string, what: string][] {
  const target = { agent_id: { value: agent } };
  return [
    ["teardown", `frameworkId=${framework}`],
    ["api/v1", JSON.stringify({ type: "TEARDOWN", teardown: { framework_id: { value: framework } } })],
    ["api/v1", JSON.stringify({ type: "DEACTIVATE_AGENT", deactivate_agent: target })],
    ["api/v1", JSON.stringify({ type: "REACTIVATE_AGENT", reactivate_agent: target })],
    ["api/v1", JSON.stringify({ type: "DRAIN_AGENT", drain_agent: target })],
    ["api/v1", JSON.stringify({ type: "MARK_AGENT_GONE", mark_agent_gone: target })],
  ];
}
