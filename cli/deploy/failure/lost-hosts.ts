/** Recognizes the failures that a lost or reinstalled host of your own causes. */
import { CHANGED_HOST_KEY } from "../../../lib/contracts/script-lines";
import { clusterOf } from "../../../client/cluster/deployed-cluster";
import { askHostKinds } from "../../../client/cluster/machines/host-kinds";
import { nodeNames } from "../../../client/cluster/nodes";
import { ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import { allStepsOf } from "../../../client/stacks/template";
import { COMMAND } from "../../../client/terminal/command-name";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { changesOf } from "../summary/changes";
import { hostsOf } from "../summary/hosts";
import type { Cause, FailedCommand } from "./cause";

const LOST_VOLUME = /has lost its data or its disk|the volume \S+ is missing on this host/;

const NOT_REMOVED = /The node on \S+ was not removed/;

/** Advice for the output of a failed deploy; none if that does not point to a loss. */
export function lossAdvice(output: readonly string[], { template, again }: FailedCommand): Cause[] {
  const [, rest] = again.split(`${COMMAND} deploy`);
  if (rest === undefined || !allStepsOf(template).some(({ name }) => name === "clean-host")) return [];
  const recover = `npx ${COMMAND} recover${/ --var.*/.exec(rest)?.[0] ?? ""}`;
  if (output.some((line) => LOST_VOLUME.test(line)))
    return [
      {
        text: "A volume has no data, so its tasks wait. Mount its disk, or restore its backup.",
        only: [recover],
      },
    ];
  return output.some((line) => line.includes(CHANGED_HOST_KEY) || NOT_REMOVED.test(line))
    ? [{ text: `If you have reinstalled or lost that host, run this instead: ${recover}` }]
    : [];
}

/**
 * Call it when a plan has failed. On a blank host, the scripts only report missing files.
 *
 * @throws Error if a host is blank, although the state says that it is set up
 */
export async function refuseBlankHosts(planned: PlannedStack, signal: AbortSignal): Promise<void> {
  const kept = hostsOf(changesOf(planned.plan ?? {}, planned.template)).filter(
    ({ action }) => action === undefined || action === "update",
  );
  if (kept.length === 0 || signal.aborted) return;
  const outputs = Object.entries(planned.plan?.output_changes ?? {}).flatMap(([key, { after }]) =>
    after ? [[key, { value: after }] as const] : [],
  );
  for (const output of ownOutputs(Object.fromEntries(outputs))) {
    // Values that are known only after the deploy are missing.
    if (![output.key_file, ...[...output.masters, ...output.agents].map(({ host }) => host)].every(Boolean))
      continue;
    const cluster = await withKeyAgents(clusterOf(output, planned.folder));
    const hosts = [...nodeNames(cluster)].flatMap(([host, name]) =>
      kept.some((one) => one.cluster === output.name && one.name === name) ? host : [],
    );
    const blank = (await askHostKinds(cluster, hosts)).filter(({ kind }) => kind === "blank");
    if (blank.length > 0)
      throw new Error(
        `the stack ${planned.name} has failed, because the cluster's files are missing on ${blank.map(({ host }) => host).join(", ")}\n\n` +
          `Next:\n  npx ${COMMAND} recover`,
      );
  }
}
