/**
 * The phases of a password change. Each run does all of them with a secret of its own, and needs only SSH. So it repairs whatever an
 * interrupted run has left, on any computer.
 */
import { aws, placeOptions, roleNote } from "../../../client/cluster/aws-cli";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { allHosts, machineName, withMasters } from "../../../client/cluster/machine-names";
import { suspendReboots } from "../../../client/cluster/machines/night-reboots";
import { resolveMachine } from "../../../client/cluster/nodes";
import { operating } from "../../../client/cluster/operations";
import { isHealthy, isStopped } from "../../../client/cluster/replicas";
import { becomesHealthy } from "../../../client/cluster/service-control";
import { machineLogin } from "../../../client/cluster/ssh/login";
import { onEach } from "../../../client/cluster/ssh/run";
import { type ApplyOptions, confirm } from "../../deploy/apply";
import { deployInPhases, type PhasedDeployer } from "../../deploy/phased-deployer";
import { forgetPasswordHash } from "../../../client/cluster/state-copy/secret";
import type { Template } from "../../../client/stacks/template";
import { COMMAND, print, progress, warn } from "../../../client/terminal/print";
import type { StateResource } from "../../../client/terraform/plan";
import { providerSettings } from "../../../client/terraform/provider-settings";
import { refuseRemovedMachines } from "../../../client/terraform/removed-machines";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { announcement, type Change, conclusion } from "./messages";
import { fetchWorkloads, installedReplicas, startWorkloads, stopMesos, stopWorkloads } from "./workloads";
import {
  changesMore,
  joinsWithout,
  type PasswordResources,
  passwordResources,
  requireChecksum,
} from "./resources";
import { requireUntracked, saveNewSecret } from "./secrets-file";

export interface ChangeOptions extends ApplyOptions {
  readonly keepSecret?: boolean;
  /** Names or addresses of machines. */
  readonly skip?: readonly string[];
}

/** A change that the user has confirmed. */
interface Prepared {
  /** Without the masters that are skipped. */
  readonly cluster: DeployedCluster;
  readonly change: Change;
  readonly groups: readonly StateResource[];
  readonly planned: PlannedStack;
}

/** @throws Error if a machine does not answer, the user does not confirm, or a phase fails */
export async function changePasswords(options: ChangeOptions): Promise<void> {
  if (!options.keepSecret) requireUntracked(process.cwd());
  let done: Prepared | undefined;
  await deployInPhases("change-passwords", options, async (deployer) => {
    const prepared = await prepare(deployer, options);
    const names = [...prepared.change.services, ...prepared.change.jobs];
    await operating(prepared.cluster, { kind: "change of passwords", names, signal: deployer.signal }, () =>
      carryOut(deployer, prepared).catch((error: unknown) => {
        progress("the services may be stopped, and stay so until you have run this command again");
        throw error;
      }),
    );
    done = prepared;
  });
  if (done === undefined) return;
  // From here on, Ctrl-C leaves nothing to repeat.
  const { cluster, change } = done;
  conclusion(change).forEach(print);
  if (process.exitCode) return;
  progress("waiting until the services are healthy");
  const unhealthy = await awaitServices(cluster, change.services);
  if (unhealthy.length > 0) warn(`not healthy: ${unhealthy.join(", ")}; see: npx ${COMMAND} status`);
  else print("done");
}

/** Returns the services that do not become healthy. The first master may have missed a deploy, so the others must agree. */
async function awaitServices(cluster: DeployedCluster, services: readonly string[]): Promise<string[]> {
  const unhealthy: string[] = [];
  for (const service of services) if (!(await becomesHealthy(cluster, service))) unhealthy.push(service);
  for (const master of cluster.masters.slice(1)) {
    const alone = withMasters(cluster, [master]);
    const lacking = (await installedReplicas(alone)).filter((one) => !isHealthy(one) && !isStopped(one));
    for (const service of new Set(lacking.map((one) => one.service)))
      if (!unhealthy.includes(service) && !(await becomesHealthy(alone, service))) {
        warn(
          `${service} does not run as ${machineName(cluster, master)} wants it; if a master has missed a deploy, run: npx ${COMMAND} deploy --repair`,
        );
        unhealthy.push(service);
      }
  }
  return unhealthy;
}

/** Checks the machines, asks, and plans. The cluster stays as it is. */
async function prepare(deployer: PhasedDeployer, options: ChangeOptions): Promise<Prepared> {
  const resources = passwordResources(deployer.home.template, deployer.path);
  const skipped = await Promise.all(
    (options.skip ?? []).map((node) => resolveMachine(deployer.cluster, node)),
  );
  const cluster = await reachablePart(deployer.cluster, skipped);
  const state = await deployer.state();
  const groups = state.filter(({ address }) => resources.groups.includes(address));
  const change: Change = {
    ...(await fetchWorkloads(cluster)),
    clusterName: cluster.name as string,
    preservesSecret: options.keepSecret === true,
    wasChanged: state.some(({ address, values }) => address === resources.record && values.triggers_replace),
    hasRouters: resources.routers.length > 0,
    groups: groups.map(({ values }) => String(values.name)),
    skipped: skipped.map((host) => machineName(deployer.cluster, host)),
  };
  announcement(change).forEach(print);
  await confirm("Stop the services, and go on?", options, deployer.signal);
  const records = skipped.map((host) => machineLogin(cluster, host).record);
  const joins = joinsWithout(resources, state, records);
  const planned = await plan(deployer, { ...resources, joins }, change);
  return { cluster, change, groups, planned };
}

/** @throws Error unless all machines answer that are not skipped, and most of the masters are among them */
async function reachablePart(cluster: DeployedCluster, skipped: readonly string[]): Promise<DeployedCluster> {
  const isIncluded = (host: string) => !skipped.includes(host);
  const masters = cluster.masters.filter(isIncluded);
  if (2 * masters.length <= cluster.masters.length)
    throw new Error(
      `--skip must leave most of the masters, got ${masters.length} of ${cluster.masters.length}`,
    );
  const runs = await onEach(cluster, allHosts(cluster).filter(isIncluded), "sudo true");
  const problems = runs.flatMap(({ host, status, stderr }) =>
    status === 0 ? [] : `  ${machineName(cluster, host)}: ${stderr}`,
  );
  if (problems.length === 0) return withMasters(cluster, masters);
  throw new Error(
    `nothing was changed, because these machines do not answer; bring them back, or leave them out with --skip NODE:\n${problems.join("\n")}`,
  );
}

/** The secret is on disk before the state or a machine depends on it. */
async function plan(
  deployer: PhasedDeployer,
  resources: PasswordResources,
  change: Change,
): Promise<PlannedStack> {
  const { record, joins, stored, routers, copies } = resources;
  progress("phase 1 of 4: planning");
  const checksum = change.preservesSecret ? undefined : saveNewSecret(process.cwd(), change.clusterName);
  forgetPasswordHash(process.cwd(), change.clusterName);
  const replaced = [...joins, ...stored, ...(checksum === undefined ? [] : [record])];
  const targets = [...replaced, ...routers, ...copies];
  const planned = await deployer.plan(targets, replaced);
  if (checksum !== undefined) requireChecksum(planned.plan ?? {}, record, checksum);
  refuseRemovedMachines(planned.plan);
  // Without the old secret, the user cannot deploy them first.
  if (changesMore(planned.plan ?? {}, targets))
    await deployer.approve(
      planned,
      ["The machines have other changes that are not deployed yet."],
      "Deploy them too?",
    );
  return planned;
}

async function carryOut(
  deployer: PhasedDeployer,
  { cluster, change, groups, planned }: Prepared,
): Promise<void> {
  await suspendReboots(deployer.cluster, progress);
  deployer.signal.throwIfAborted();
  progress("phase 2 of 4: stopping the services and the masters");
  await stopWorkloads(cluster, change);
  deployer.signal.throwIfAborted();
  await stopMesos(cluster);

  progress("phase 3 of 4: sending the passwords");
  // otherwise guard-masters refuses them
  process.env.CDKTF_MESOS_NEW_PASSWORDS = "true";
  await deployer.apply(planned);
  for (const group of groups) replaceAgents(group, deployer.home.template);

  progress("phase 4 of 4: starting the services");
  await startWorkloads(cluster, change);
}

/** Agents that AWS scales read their passwords only at their first boot. They are of no use now, so all may go at once. */
function replaceAgents({ address, values }: StateResource, template: Template): void {
  const name = String(values.name);
  const [, , , region, account] = String(values.arn).split(":");
  const place = { region, account, provider: providerSettings(template, address) };
  const args = [
    ...["autoscaling", "start-instance-refresh", "--auto-scaling-group-name", name],
    ...["--preferences", "MinHealthyPercentage=0,SkipMatching=false"],
  ];
  try {
    aws(place, ...args);
    progress(`  AWS is replacing the machines of ${name}`);
  } catch (error) {
    warn((error as Error).message);
    progress(
      `The machines of ${name} keep their old passwords until you run:\n  aws ${args.join(" ")} ${placeOptions(place)}`,
    );
    for (const line of roleNote(place)) progress(line);
    process.exitCode = 1;
  }
}
