import { FORMAT_OPTION } from "../../../lib/contracts/format";
import type { LabMachine } from "../../../tools/simulation/lab/machine";
import { within } from "../../../tools/simulation/lab/within";
import { type LabCluster, LAUNCHER, mustSucceed, runScript } from "../lab-cluster";
import { waitCommand } from "../../support/request-command";

const SERVICE = "payment";

/** How long the new version may take to start, and the old one to stop, in seconds. */
const UPDATE_SEC = 120;

/**
 * Prints a launcher's definition of each replica of the service, changed as if another version were deployed. With another number of
 * `spread`, it can start beside the old one.
 */
const OTHER_VERSION = `
set -euo pipefail
cd "$1/tasks"
for wanted in "$2"-*.wanted; do
  read -r task _ <"$wanted"
  jq --compact-output --arg version "$3" --arg copy "\${wanted%.wanted}" '.task_id.value = $copy
    | (.resources[] | select(.name == "spread").ranges.range[][]) |= (. + 1) % 1000000
    | .labels.labels |= map(select(.key != "cdktf-mesos:definition")) + [{key: "drill", value: $version}]' "$task.json"
done`;

/** Installs a definition on a master, as a deploy does. */
const INSTALL = `
set -euo pipefail
file=$(mktemp)
printf %s "$3" >"$file"
"$1/bin/install-service" "$2" "$file" "$4" ${FORMAT_OPTION}`;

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
  const version = await runScript(others[0] as LabMachine, OTHER_VERSION, LAUNCHER, SERVICE, generation);
  const update = (machine: LabMachine) => runScript(machine, INSTALL, LAUNCHER, SERVICE, version, generation);
  await cluster.untilServing();
  await Promise.all(others.map(update));
  for (const other of others) {
    await mustSucceed(other, "sh", "-c", waitCommand(SERVICE, UPDATE_SEC));
  }
  await bringBack();
  await cluster.untilHealthy();
  await standsBy(master);
  const replicas = version
    .trim()
    .split("\n")
    .map((_, index) => `${SERVICE}-${index + 1}-${generation}`);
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
