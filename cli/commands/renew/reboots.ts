import { setTimeout as sleep } from "node:timers/promises";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { agentsFirst, machineName } from "../../../client/cluster/machine-names";
import { relieve } from "../../../client/cluster/machines/relieve";
import { onEach, onHost } from "../../../client/cluster/ssh/run";
import { withOwnLogins } from "../../../client/cluster/ssh/sharing";
import { COMMAND } from "../../../client/terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";
import { parsed } from "../../../lib/contracts/attempt";

/** A machine that needs a reboot, because updates of its kernel or libraries have no effect before. */
export interface WaitingMachine {
  /** As in `cdktf-mesos ssh`: `agent-2`. */
  readonly name: string;
  readonly host: string;
}

/** How long a machine may take to be a healthy node again, in seconds. */
const REBOOT_SEC = 600;
const POLL_MS = 2_000;

/** A check in the output of `node-status --json`. A `failed` one will not pass later. */
type Check = Readonly<Record<"name" | "outcome" | "detail", string>>;

const BOOT_ID = "cat /proc/sys/kernel/random/boot_id";

/** An agent leaves its cluster first, so that its tasks do not wait for Mesos to miss it. */
const REBOOT =
  "sudo sh -c 'leave=/opt/cdktf-mesos/bin/leave-cluster; if [ -x $leave ]; then $leave; fi; systemctl reboot'";

/**
 * Finds the machines that need a reboot, agents first.
 *
 * @throws Error if a machine cannot be reached
 */
export async function waitingMachines(cluster: DeployedCluster): Promise<WaitingMachine[]> {
  const responses = await onEach(cluster, agentsFirst(cluster), "test ! -e /run/reboot-required");
  // test exits with 0 or 1
  const silent = responses.find(({ status }) => status > 1);
  if (silent !== undefined)
    throw new Error(`${machineName(cluster, silent.host)} cannot be reached: ${silent.stderr}`);
  return responses
    .filter(({ status }) => status !== 0)
    .map(({ host }) => ({ host, name: machineName(cluster, host) }));
}

/** The end of a sentence about the reboot of the only master, if that runs tasks; otherwise empty. */
export function outageOf({ masters, agents }: DeployedCluster, { host }: WaitingMachine): string {
  if (masters.join() !== host || !agents.includes(host)) return "";
  const services = agents.length === 1 ? "all services" : "services that cannot move to another agent";
  return `; ${services} will be down until it is back`;
}

/**
 * Reboots a machine, and waits until it is a healthy node again.
 *
 * @throws Error with its last `node-status`, if that takes too long or a check has failed for good
 */
export async function reboot(cluster: DeployedCluster, { host, name }: WaitingMachine): Promise<void> {
  const before = await onHost(cluster, host, BOOT_ID);
  if (before.status !== 0) throw new Error(`${name} cannot be reached: ${before.stderr}`);
  if (cluster.agents.includes(host)) await relieve(cluster, host);
  const command = statusAfterReboot(before.stdout.trim());
  for (const deadline = Date.now() + REBOOT_SEC * 1000; ;) {
    const { status, stdout, stderr } = await withOwnLogins(() => onHost(cluster, host, command));
    if (status === 0) return;
    const checks = parsed<{ checks: Check[] }>(stdout)?.checks ?? [];
    if (checks.some(({ outcome }) => outcome === "failed") || Date.now() > deadline) {
      const problems = checks.flatMap((one) =>
        one.outcome === "ok" ? [] : `${one.outcome} ${one.name} ${one.detail}`,
      );
      throw new Error(
        `${name} must be healthy within ${REBOOT_SEC} s of its reboot, got ${problems.join("; ") || `no answer: ${stderr}`}; ` +
          `see: ${COMMAND} ssh ${name}`,
      );
    }
    await sleep(POLL_MS);
  }
}

/**
 * Command that reboots a machine unless it has rebooted, and otherwise prints its `node-status`. It can be repeated: a connection may
 * break before the machine has got the command.
 */
function statusAfterReboot(boot: string): string {
  const isSameBoot = `[ "$(${BOOT_ID})" = ${shellWord(boot)} ]`;
  return `if ${isSameBoot}; then ${REBOOT}; echo 'it has not rebooted' >&2; exit 1; fi; sudo /opt/cdktf-mesos/bin/node-status --json`;
}
