import type { TaskSpec } from "../../../lib/contracts/task-spec";
import type { LabMachine } from "../../../simulation/lab/machine";
import { within } from "../../../simulation/lab/within";
import { type LabCluster, LAUNCHER, mustSucceed, runScript } from "../lab-cluster";
import { requestCommand, waitCommand } from "../../support/request-command";

const SERVICE = "payment";

/** How long the new version may take to start, and the old one to stop, in seconds. */
const UPDATE_SEC = 120;

/** Prints a launcher's spec of the service. */
const SPEC = `
set -euo pipefail
cd "$1/tasks"
wanted=("$2"-*.wanted)
read -r task _ <"\${wanted[0]}"
jq --argjson replicas "\${#wanted[@]}" '.spec + {replicas: $replicas}' "$task.json"`;

/** Prints a launcher's decision on each of its definitions of the service. */
const DECISIONS = `"$1/bin/status" | jq --raw-output --arg name "$2" '.[] | select(.service == $name).decision'`;

/** Gives the other masters another version of a service while one is off, and checks that this one leaves the new version alone once it is back. */
export async function updateWithout(
  cluster: LabCluster,
  master: LabMachine,
  bringBack: () => Promise<void>,
): Promise<void> {
  const others = cluster.masters.filter((other) => other !== master);
  const generation = new Date().toISOString().replace(/\D/g, "").slice(0, 14);
  const old = JSON.parse(await runScript(others[0] as LabMachine, SPEC, LAUNCHER, SERVICE)) as TaskSpec;
  const spec = { ...old, labels: { ...old.labels, drill: generation } };
  const installation = { name: SERVICE, generation: Number(generation), upload: { spec } };
  const update = (machine: LabMachine) =>
    mustSucceed(machine, "sh", "-c", requestCommand("install-service", installation));
  await cluster.untilServing();
  await Promise.all(others.map(update));
  for (const other of others) {
    await mustSucceed(other, "sh", "-c", waitCommand(SERVICE, UPDATE_SEC));
  }
  await bringBack();
  await cluster.untilHealthy();
  await standsBy(master);
  const replicas = Array.from(
    { length: spec.replicas ?? 1 },
    (_, index) => `${SERVICE}-${index + 1}-${generation}`,
  );
  await runAlone(cluster, replicas);
  // as the next deploy does
  await update(master);
}

async function standsBy(master: LabMachine): Promise<void> {
  await within(UPDATE_SEC, `${SERVICE} on ${master.address}`, async () => {
    const decisions = (await runScript(master, DECISIONS, LAUNCHER, SERVICE)).trim().split("\n");
    if (!decisions.every((one) => one.endsWith("runs a later version")))
      throw new Error(`it must stand by for the new version, got: ${decisions.join("; ")}`);
  });
}

async function runAlone(cluster: LabCluster, replicas: readonly string[]): Promise<void> {
  const running = (await cluster.tasks()).filter(({ name }) => name === SERVICE).map(({ id }) => id);
  if (running.sort().join() !== replicas.join())
    throw new Error(`only ${replicas.join(", ")} must run, got ${running.join(", ")}`);
}
