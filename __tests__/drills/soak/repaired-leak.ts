import type { LabMachine } from "../../../tools/simulation/lab";
import { within } from "../../../tools/simulation/lab/within";
import { runsOn } from "../jobs/runs";
import { bash, runScript } from "../lab-cluster";
import type { RoutedStack } from "../routes/routed-stack";

/** Asks for an empty file, as the masters of earlier releases did for hours, until Mesos fails to serve it. */
const LEAK = `: >/run/mesos-routes/public/leaving
curl --silent --fail --fail-early --max-time 10 "$1:5050/assets/cdktf-mesos/leaving?[1-17000]"`;

const DESCRIPTORS = 'ls "/proc/$(systemctl show --property MainPID --value mesos-master)/fd" | wc -l';

/** Prints the processes of the applications. */
const REPLICAS = "pgrep --full -- '--eval .*unkind as a real on[e]' || true";

/**
 * Uses up the descriptors of all masters, and deploys the router again.
 *
 * @throws Error unless they are free afterwards, no task was restarted, and the job runs again
 */
export async function repairLeak(stack: RoutedStack): Promise<void> {
  const { masters, agents } = stack.cluster;
  const counts = async () => (await printed(masters, DESCRIPTORS)).map(Number);
  const before = (await printed(agents, REPLICAS)).join("");
  await Promise.all(masters.map((master) => bash(master, LEAK, master.address)));
  const leaked = await counts();
  if (Math.min(...leaked) < 16_000) throw new Error(`all must be used up, got ${leaked.join(", ")}`);

  await stack.deploy({ acmeEmail: "me@example.com" });

  const left = await counts();
  if (Math.max(...left) > 1_000) throw new Error(`they must be free, got ${left.join(", ")} in use`);
  const runs = runsOn(agents, "tick").length;
  await within(240, "the job", () => {
    if (runsOn(agents, "tick").length === runs) throw new Error("it has not run again");
  });
  const after = (await printed(agents, REPLICAS)).join("");
  if (before === "" || after !== before) throw new Error(`the processes ${before} must go on, got ${after}`);
}

function printed(machines: readonly LabMachine[], script: string): Promise<string[]> {
  return Promise.all(machines.map((machine) => runScript(machine, script)));
}
