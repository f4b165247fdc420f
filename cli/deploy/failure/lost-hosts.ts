/** Recognizes the failures that a lost or reinstalled host of your own causes. */
import { clusterOf } from "../../../client/cluster/deployed-cluster";
import { machineName, numberedNames } from "../../../client/cluster/machine-names";
import { queryHostKinds } from "../../../client/cluster/machines/host-kinds";
import { ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import { queryVolumes } from "../../../client/cluster/volumes/volume-states";
import { INSTEAD } from "../../../lib/contracts/condition-marks";
import { outputsOf } from "../../../client/terraform/plan";
import { TerraformFailure } from "../../../client/terraform/run-terraform";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { changesOf } from "../summary/changes";
import { hostsOf } from "../summary/hosts";
import type { Cause } from "./cause";

/** A failure after which an agent has reported a lost volume. */
class FailureWithLostVolume extends TerraformFailure {}

/** Advice after a failed deploy on own hosts; none if nothing points to a loss. @param recover its command line */
export function lossAdvice(failure: TerraformFailure, causes: readonly Cause[], recover: string): Cause[] {
  const text = "A volume has no data, so its tasks wait. Mount its disk, or restore its backup.";
  if (causes.some(({ loss }) => loss === "volume")) return [{ text, only: [recover] }];
  // The deploy may have failed for another reason.
  if (failure instanceof FailureWithLostVolume) return [{ text, next: [recover] }];
  return causes.some(({ loss }) => loss === "host")
    ? [{ text: `If you have reinstalled or lost that host, run this instead: ${recover}` }]
    : [];
}

/**
 * Asks the hosts that the state has set up for losses, after an apply has failed. On a blank host, the scripts only report missing files.
 *
 * @returns the error to throw
 */
export async function withLosses(
  failure: TerraformFailure,
  planned: PlannedStack,
  signal: AbortSignal,
): Promise<Error> {
  const remaining = hostsOf(changesOf(planned.plan ?? {}, planned.template)).filter(
    ({ action }) => action === undefined || action === "update",
  );
  if (remaining.length === 0 || signal.aborted) return failure;
  const outputs = outputsOf(planned.plan, "after");
  for (const output of ownOutputs(outputs)) {
    // Values that are known only after the deploy are missing.
    if (![output.key_file, ...[...output.masters, ...output.agents].map(({ host }) => host)].every(Boolean))
      continue;
    const cluster = await withKeyAgents(clusterOf(output, planned.folder, outputs));
    const hosts = [...numberedNames(cluster)].flatMap(([host, name]) =>
      remaining.some((one) => one.cluster === output.name && one.name === name) ? host : [],
    );
    const blank = (await queryHostKinds(cluster, hosts)).filter(({ kind }) => kind === "blank");
    if (blank.length > 0)
      return new Error(
        `the stack ${planned.name} has failed, because the cluster's files are missing on ${blank.map(({ host }) => machineName(cluster, host)).join(", ")}\n\n` +
          `Next:\n  ${INSTEAD.recover}`,
      );
    const volumes = await queryVolumes(
      cluster,
      cluster.volumes?.filter(({ host }) => hosts.includes(host)),
    );
    if (volumes.some(({ seen }) => seen.state === "no-data"))
      return new FailureWithLostVolume(failure.stackName, failure.command, failure.run);
  }
  return failure;
}
