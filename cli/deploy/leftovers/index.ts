/** Asks a cluster for the leftovers of a stack, and removes them with the requests that the provisioners send. */
import { asRoot } from "../../../client/cluster/as-root";
import { clusterOf, type DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName, machinesIn } from "../../../client/cluster/machine-names";
import { mastersOf } from "../../../client/cluster/launcher";
import { resultsOf } from "../../../client/cluster/launcher/masters";
import type { ClusterOutput } from "../../../client/cluster/outputs/cluster-outputs";
import { newSignature } from "../../../client/cluster/releases/checkout";
import { isForced } from "../../../client/cluster/state-copy/keep-state";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import { onHost } from "../../../client/cluster/ssh/run";
import { removalCommand } from "../../../client/cluster/volumes/removal-command";
import { clusterSummaries, provisionerInput } from "../../../client/stacks/template";
import { progress, warn } from "../../../client/terminal/print";
import { TerraformFailure } from "../../../client/terraform/run-terraform";
import type { PlannedStack, StackRunner } from "../../../client/terraform/stack-runner";
import { VOLUME_CLAIMS, type VolumeClaim } from "../../../lib/contracts/claims";
import { EXIT_CODES } from "../../../machines/protocol/exit-codes";
import { FORMAT } from "../../../lib/contracts/format";
import { deployedClusters, plannedCluster } from "../deployed-clusters";
import { type Change, changesOf, resourcesOf } from "../summary/changes";
import type { Declaration } from "../summary/declarations";
import { type queryCluster, clustersToQuery } from "../summary/masters";
import {
  type Belongings,
  belongingsOf,
  type Claims,
  leftoverLines,
  type Leftovers,
  leftoversOf,
  leftoversToDestroy,
} from "./rules";

/** The leftovers on one cluster. */
export interface Removal {
  /** Lists them for the plan; empty if there are none. */
  readonly lines: readonly string[];
  /** Call it after the apply. */
  run(): Promise<void>;
}

/** The folder of our scripts on an agent. */
const ROOT = "/opt/cdktf-mesos";

/**
 * The leftovers of a stack that is destroyed, on the clusters that stay.
 *
 * @param leaving the names of the clusters that this command destroys
 * @throws Error if the state knows nothing of a cluster, and its masters do not answer
 */
export async function leftAtDestroy(
  runner: StackRunner,
  planned: PlannedStack,
  leaving: readonly string[],
  signal: AbortSignal,
): Promise<Removal[]> {
  const removals: Removal[] = [];
  for (const [, { name }] of clusterSummaries(planned.template)) {
    const stack = stackOn(name, planned);
    if (stack === undefined || leaving.includes(name)) continue;
    const deployed = (await deployedClusters(planned, signal)).find((one) => one.name === name);
    const output = deployed ?? (await declaredOutput(runner, name, signal));
    if (output === undefined) continue;
    const cluster = await withKeyAgents(clusterOf(output, planned.folder));
    const tasks = await taskClaims(cluster).catch(({ message }: Error) => {
      // With a state, the provisioners know whether the masters are gone for good.
      if (planned.plan !== undefined || process.env.CDKTF_MESOS_FORGET_CLUSTER === "true") return undefined;
      throw new Error(
        `could not find out whether ${planned.name} still runs on ${name}: ${message}\n` +
          "If the machines are gone, set CDKTF_MESOS_FORGET_CLUSTER=true",
      );
    });
    if (tasks === undefined) continue;
    const volumeRemovals = resourcesOf(planned.template).flatMap((one) =>
      one.cluster === name ? (provisionerInput(one.block, "remove-volume") ?? []) : [],
    );
    const volumes = volumeRemovals.some(({ isOnAws }) => !isOnAws) ? await volumeClaims(cluster) : [];
    const left = leftoversToDestroy(stack, { tasks, volumes }, isForced());
    if (left.doubtful.length > 0)
      warn(
        `${[...new Set(left.doubtful)].join(", ")} will stay: they belong to another state of a stack ${planned.name}, perhaps in a copy of the project. ` +
          "If it is this stack, destroy it again from a checkout that declares them",
      );
    if (left.tasks.length > 0 && volumeRemovals.some(({ isOnAws }) => isOnAws))
      warn(
        `the lost state of ${planned.name} may also have had disks and other resources on AWS, which stay. ` +
          'See "Remove a cluster whose state is lost" in docs/operations.md',
      );
    removals.push({ lines: leftoverLines(cluster, planned.name, left), run: () => removeAll(cluster, left) });
  }
  return removals;
}

/** The tasks that a complete deploy must remove, although its state does not know them. Volumes stay until the stack is destroyed. */
export async function leftAtDeploy(
  planned: PlannedStack,
  query: typeof queryCluster,
  signal: AbortSignal,
): Promise<Removal[]> {
  const changed = planned.plan === undefined ? [] : clustersToQuery(planned);
  const outputs = [...(await deployedClusters(planned, signal)), ...changed];
  const removals: Removal[] = [];
  for (const [name, output] of new Map(outputs.map((one) => [one.name, one]))) {
    const stack = stackOn(name, planned);
    if (stack === undefined || stack.declared.length === 0) continue;
    const tasks = claimsIn([...((await query(output, planned.folder))?.values() ?? [])]);
    const left = leftoversOf(stack, { tasks, volumes: [] }, true);
    if (left.tasks.length === 0) continue;
    const run = async () => {
      const cluster = await withKeyAgents(clusterOf(output, planned.folder));
      // The apply has given them to the new state.
      const claims = await taskClaims(cluster);
      for (const [task, was] of left.tasks) {
        const [, owner] = claims.find(([one, claim]) => one === task && claim.stack === was.stack) ?? [];
        if (owner === undefined) continue;
        await mastersOf(cluster).all("remove-task", { name: task, owner, by: newSignature() });
        progress(`removed ${task}`);
      }
    };
    removals.push({ lines: leftoverLines(machinesIn(output), planned.name, left), run });
  }
  return removals;
}

function stackOn(cluster: string | undefined, { plan = {}, template }: PlannedStack): Belongings | undefined {
  const own = (all: Change[]) => all.filter((one) => one.cluster === cluster);
  return belongingsOf(own(resourcesOf(template)), own(changesOf(plan, template)));
}

/** Without a state, only the plan of a deploy has the machines, which may come from another state. */
async function declaredOutput(
  stack: StackRunner,
  name: string,
  signal: AbortSignal,
): Promise<ClusterOutput | undefined> {
  // A runner keeps only its last plan.
  const runner = stack.withEnvironment({});
  try {
    const output = plannedCluster((await runner.plan(false, signal)).plan, name);
    return output?.masters.length ? { ...output, format: FORMAT } : undefined;
  } catch (error) {
    if (!(error instanceof TerraformFailure) || signal.aborted) throw error;
    warn(
      `did not look for services of ${stack.name} on ${name}, because a deploy cannot be planned. To see why, run diff`,
    );
    return undefined;
  } finally {
    runner.discardPlan();
  }
}

/** @throws Error unless a master answers */
async function taskClaims(cluster: DeployedCluster): Promise<Claims["tasks"]> {
  const masters = mastersOf(cluster);
  const responses = await masters.each("claims", {});
  // Until its next deploy, a master has a launcher that lists only the claims on installed tasks.
  if (responses.some(({ error }) => error?.code === "bad-request"))
    return claimsIn(resultsOf(await masters.each("declarations", {})).flat());
  if (responses.every(({ error }) => error !== undefined && error.code !== "no-launcher"))
    throw new Error(
      responses.map(({ host, error }) => `${machineName(cluster, host)}: ${error?.message}`).join("; "),
    );
  return resultsOf(responses).flat();
}

function claimsIn(declarations: readonly Declaration[]): Claims["tasks"] {
  return declarations.flatMap(({ name, owners = [] }) => owners.map((claim) => [name, claim] as const));
}

async function volumeClaims(cluster: DeployedCluster): Promise<Claims["volumes"]> {
  const responses = [...new Set([...cluster.agents, ...cluster.masters])].map(async (host) => {
    const lines = await asRoot(cluster, host, [`cat ${VOLUME_CLAIMS}/* 2>/dev/null || true`]).catch(
      ({ message }: Error) => (warn(`did not look for volumes on ${message}`), []),
    );
    return lines.map((line) => ({ ...(JSON.parse(line) as VolumeClaim), host }));
  });
  return (await Promise.all(responses)).flat();
}

async function removeAll(cluster: DeployedCluster, { owners, tasks, volumes }: Leftovers): Promise<void> {
  for (const owner of owners) {
    const responses = await mastersOf(cluster).each("uninstall-launcher", { owner, declared: [] });
    const failed = responses.find(({ error }) => error !== undefined && error.code !== "no-launcher");
    if (failed !== undefined)
      throw new Error(`${machineName(cluster, failed.host)}: ${failed.error?.message}; destroy again`);
  }
  for (const [name] of tasks) progress(`removed ${name}`);
  for (const { host, record, ...volume } of volumes) {
    const { status, stderr } = await onHost(
      cluster,
      host,
      removalCommand({ ...volume, root: ROOT, owner: record }),
    );
    if (status === EXIT_CODES.takenVolume)
      progress(`${volume.folder} stays, because another stack has taken it over`);
    else if (status !== 0) throw new Error(`${machineName(cluster, host)}: ${stderr}; destroy again`);
    else
      progress(
        `${volume.fate === "delete" ? "deleted" : "kept"} the data in ${volume.folder} on ${machineName(cluster, host)}`,
      );
  }
}
