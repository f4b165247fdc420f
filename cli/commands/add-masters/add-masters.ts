/**
 * Goes from one master to three. They join one at a time, because two new ones would be a majority without any data: they could outvote
 * the first in ZooKeeper, and agree on a second ring of addresses in Weave, which would split the network for good.
 *
 * The second gets a copy of the first one's registry. Mesos' operational guide deletes the registry instead, but then the leader would not
 * know which agents to wait for, and their tasks could start twice.
 */
import * as path from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { GROWING_CLUSTER } from "../../../lib/contracts/terraform-names";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { agentsFirst, machineName } from "../../../client/cluster/machine-names";
import { suspendReboots } from "../../../client/cluster/machines/night-reboots";
import { copyRecords } from "../../deploy/machines/hand-over";
import { refuseEndedRollbacks } from "../../deploy/machines/other-edits";
import { mastersRunTasks } from "../../deploy/machines/replace-machines";
import { onEach } from "../../../client/cluster/ssh/run";
import { feed, outputOf, startScript } from "../../../client/cluster/ssh/stream";
import type { ApplyOptions } from "../../deploy/apply";
import { deployInPhases, type PhasedDeployer } from "../../deploy/phased-deployer";
import { fetchDeclarations } from "../../deploy/summary";
import { resourcesOf } from "../../../client/stacks/template";
import { COMMAND, print, progress } from "../../../client/terminal/print";
import { refuseRemovedMachines } from "../../../client/terraform/removed-machines";
import { type Growth, growthOf, needsPairing, requireNewHosts } from "./rules";

const SCRIPT = path.join(__dirname, "bin/change-masters");

/** How long a new machine on AWS may take to accept a login, and the pause between tries, in milliseconds. */
const [BOOT_MS, POLL_MS] = [300_000, 5_000];

const OUTAGE = [
  "Tasks keep running, with their routes and names, unless the plan above changes them.",
  "Unchanged services stay stopped or scaled, even if that plan starts or scales them.",
  "While master-2 joins, usually for a minute, no master leads. No task or job can start then.",
  "A cluster cannot go back to one master.",
];

/** @throws Error if the program's edit is refused, or a phase fails; the next call continues */
export function addMasters(options: ApplyOptions): Promise<void> {
  return deployInPhases("add-masters", options, async (deployer) => {
    const growth = growthOf(deployer.home.template, deployer.path, await deployer.state());
    if (growth === undefined) {
      progress("the cluster has three masters already; deploying what is left");
      await deployer.deployAll();
    } else {
      process.env[`TF_VAR_${GROWING_CLUSTER}`] = deployer.cluster.name;
      await review(deployer);
      await grow(deployer, growth);
      await deployer.deployOthers();
    }
    print("done; the cluster has three masters");
    if (resourcesOf(deployer.home.template, "aws_autoscaling_group").length > 0)
      print(`agents that AWS scales depend on the first master until you run: npx ${COMMAND} renew`);
  });
}

/** Checks the plan and the machines, and asks. It changes nothing. */
async function review(deployer: PhasedDeployer): Promise<void> {
  const { cluster } = deployer;
  const planned = await deployer.plan();
  requireNewHosts(cluster, await deployer.clusterAfter(planned));
  // The address of a new host may have been wrong in an earlier run.
  refuseRemovedMachines(planned.plan, /Master[23]/);
  refuseEndedRollbacks(planned, await fetchDeclarations(planned));
  for (const host of earlierNodes(cluster)) await run(cluster, host, "check");
  await deployer.approve(planned, OUTAGE, "Add two masters?");
}

async function grow(deployer: PhasedDeployer, growth: Growth): Promise<void> {
  progress("phase 1 of 5: setting up the new machines");
  await deployer.apply(await deployer.plan(growth.machines));
  const whole = await deployer.plan();
  const cluster = await deployer.clusterAfter(whole);
  const [first = "", second = "", third = ""] = cluster.masters;
  const known = async (host: string) => (await run(cluster, host, "check")).split(" ");
  await awaitLogin(cluster, second, deployer.signal);
  const addresses = await known(second);
  await suspendReboots(deployer.cluster, progress);

  progress(`phase 2 of 5: ${machineName(cluster, second)} joins`);
  if (needsPairing(whole.plan ?? {}, growth, (await known(first)).length))
    await pair(deployer, cluster, growth, addresses);
  await run(cluster, second, "step-down");

  progress(`phase 3 of 5: ${machineName(cluster, third)} joins`);
  await deployer.apply(await deployer.plan([growth.second, growth.third]));

  progress("phase 4 of 5: giving the earlier machines the addresses of all masters");
  for (const host of earlierNodes(deployer.cluster)) {
    deployer.signal.throwIfAborted();
    progress(`  ${machineName(deployer.cluster, host)}`);
    await run(deployer.cluster, host, "follow", String(mastersRunTasks(cluster)), ...addresses);
  }

  progress("phase 5 of 5: giving the new masters the services, images and certificates");
  await deployer.apply(await deployer.plan([growth.record], [growth.record]));
  const rest = await deployer.plan();
  refuseRemovedMachines(rest.plan);
  await copyRecords(cluster);
  await deployer.apply(rest);
}

/** Makes the first two masters a majority of three. If that fails, the first one leads alone again. */
async function pair(
  deployer: PhasedDeployer,
  cluster: DeployedCluster,
  growth: Growth,
  addresses: readonly string[],
): Promise<void> {
  const [first = "", second = ""] = cluster.masters;
  // planned first, to keep the time without a leader short
  const join = await deployer.plan([growth.second], [growth.second]);
  await run(cluster, second, "stand-by");
  try {
    await feed(
      outputOf(startScript(cluster, first, SCRIPT, "send-registry")),
      startScript(cluster, second, SCRIPT, "take-registry"),
    );
    await run(cluster, first, "serve-among", ...addresses);
    await deployer.apply(join);
  } catch (error) {
    progress(
      `${machineName(cluster, second)} has not joined, so ${machineName(cluster, first)} goes back to leading alone`,
    );
    const report = ({ message }: Error) => progress(message);
    await run(cluster, second, "stand-by").catch(report);
    await run(cluster, first, "serve-alone").catch(report);
    throw error;
  }
}

/** If the time is up, the next login reports why. */
async function awaitLogin(cluster: DeployedCluster, host: string, signal: AbortSignal): Promise<void> {
  const deadline = Date.now() + BOOT_MS;
  while ((await onEach(cluster, [host], "true"))[0]?.status !== 0 && Date.now() < deadline)
    await sleep(POLL_MS, undefined, { signal });
}

/** The agents and the first master. After an interrupt, the outputs may list the new masters too. */
function earlierNodes(cluster: DeployedCluster): string[] {
  return agentsFirst(cluster).filter((host) => cluster.masters.indexOf(host) < 1);
}

async function run(cluster: DeployedCluster, host: string, ...args: string[]): Promise<string> {
  return (await text(outputOf(startScript(cluster, host, SCRIPT, ...args)))).trim();
}
