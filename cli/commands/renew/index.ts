import { Command, Option } from "commander";
import { setTimeout as sleep } from "node:timers/promises";
import { owningMachines, synthesizedProject } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster, DeployedProject } from "../../../client/cluster/deployed-cluster";
import { skipSynthOption, withEditsOption } from "../../command-line/deploy-options";
import { passSavedRecords } from "../../deploy/machines/hand-over";
import { MachineStack } from "../../deploy/machines/machine-stack";
import type { EditOptions } from "../../deploy/machines/other-edits";
import { suspendReboots } from "../../../client/cluster/machines/night-reboots";
import { isMaster, nextMachines, type OutdatedMachine } from "../../../client/cluster/machines/outdated";
import { refuseOlderCommits } from "../../deploy/planned-commits";
import { mastersRunTasks, replaceMachines } from "../../deploy/machines/replace-machines";
import { refreshAdvice } from "../../../client/cluster/machines/scaling-groups";
import { queryReplicas, isHealthy, replicaName, type ReplicaStatus } from "../../../client/cluster/replicas";
import type { SynthOptions } from "../../../client/stacks/current-stacks";
import { StackRunner } from "../../../client/terraform/stack-runner";
import { finishCarrying } from "../../../client/cluster/volumes/carry-folders";
import { CLUSTER_HELP } from "../../command-line/help";
import { parser } from "../../command-line/parsers";
import { readStack, stackFolder } from "../../../client/stacks/stack-files";
import { COMMAND, print, progress } from "../../../client/terminal/print";
import { plural } from "../../../lib/contracts/plural";
import { ALERTS_TASK } from "../../../lib/contracts/monitoring-names";
import { alertmanagerOf } from "../../../client/cluster/monitoring/alertmanager";
import { ALL, silence } from "../../../client/cluster/monitoring/silences";
import { awaitBalancer } from "./await-balancer";
import { outdatedHosts, renewHost } from "./hosts";
import { outageOf, reboot, waitingMachines } from "./reboots";
import { isWithin, readTimeWindow, type TimeWindow } from "./time-window";

interface RenewOptions extends EditOptions {
  /** Only list which machines would be replaced or rebooted. */
  readonly dryRun?: boolean;
  /** Prints nothing if there is nothing to do. */
  readonly quiet?: boolean;
  /** Replace the only master of a cluster, too. */
  readonly accept?: boolean;
  /** Part of the day in which machines may be replaced or rebooted. */
  readonly between?: TimeWindow;
}

/** How long the services may take to be healthy again after each machine, in seconds. */
const HEALTHY_SEC = 900;
const POLL_MS = 3_000;

/** How long the renewal of one machine is silenced, in seconds. If `renew` is interrupted, messages come again after that. */
const MACHINE_SEC = 1_800;

/** How long alerts take to end after the last machine, in seconds. */
const AFTERMATH_SEC = 240;

export const command: Command = new Command("renew")
  .description(
    "Replace machines that differ from what the stack declares (type, image, subnet, spot, boot scripts), and reboot those " +
      "that need it for updates: one by one, each once all services are healthy. Hosts of your own change in place.",
  )
  .option("--dry-run", "only list them")
  .option(
    "--accept",
    "replace the only master too: services stop, and databases without volumes lose their data",
  )
  .option(
    "--between <times>",
    "only in this part of the day, in local time, like 02:00-05:00",
    parser("two times, like 02:00-05:00", readTimeWindow),
  )
  // for upgrade
  .addOption(new Option("--quiet").hideHelp())
  .addOption(withEditsOption())
  .addOption(skipSynthOption())
  .addHelpText("after", CLUSTER_HELP)
  .action((options: RenewOptions & SynthOptions) =>
    renew(owningMachines(synthesizedProject(options)), options),
  );

/**
 * Replaces the machines that differ from what the stack declares, or changes them in place if they are hosts of your own, and reboots
 * those that need it for updates, one after another. After each one it waits until the cluster is ready and all services are healthy.
 * After an interruption, the next call goes on with those that are left.
 *
 * @throws Error if Terraform fails, a machine or a service is not healthy in time, or the time window has closed
 */
async function renew(project: DeployedProject, options: RenewOptions): Promise<void> {
  const deployed = await project.cluster();
  if (options.dryRun !== true) {
    await suspendReboots(deployed, print);
    await finishCarrying(deployed);
    await passSavedRecords(deployed);
  }
  const stack = await MachineStack.plan(StackRunner.open(project.folder, project.stack), deployed, options);
  const todo = toReplace(stack, options.accept === true);
  const found = await outdatedHosts(readStack(stackFolder(project.folder, project.stack)), deployed);
  for (const { name, reason } of found) print(`${name}: ${reason}`);
  const hosts = found.filter(({ canChange }) => canChange);
  const waiting = await waitingMachines(deployed);
  for (const one of waiting) print(`${one.name}: needs a reboot for updates${outageOf(deployed, one)}`);
  for (const line of stack.groups.flatMap(refreshAdvice)) print(line);
  // Keep these words: the `upgrade` that a project has installed may look for them.
  if (!options.quiet && todo.length + found.length + waiting.length + stack.groups.length === 0)
    print("nothing to do");
  if (options.dryRun === true || todo.length + hosts.length + waiting.length === 0) return;
  // A reboot takes nothing from the program.
  if (todo.length + hosts.length > 0) await refuseOlderCommits(project.folder, deployed);
  const replicas = await untilHealthy(project);
  const replace = async (next: readonly OutdatedMachine[], outlook: string) => {
    print(`replacing ${next.map(({ name }) => name).join(" and ")}; ${outlook}`);
    await replaceMachines(project, stack, next);
    if (!next.every(isMaster) || mastersRunTasks(await project.cluster()))
      await awaitBalancer(project.folder, print);
    await untilHealthy(project);
  };
  await inBatches(todo, options.between, replace, nextMachines);
  await inBatches(hosts, options.between, async ([host], outlook) => {
    print(`changing ${host.name} in place; ${outlook}`);
    await renewHost(StackRunner.open(project.folder, project.stack), host);
    await untilHealthy(project);
  });
  // ask again, because replaced machines need no reboot
  await inBatches(
    await waitingMachines(await project.cluster()),
    options.between,
    async ([machine], outlook) => {
      print(`rebooting ${machine.name}; ${outlook}`);
      const cluster = await project.cluster();
      await reboot(cluster, machine);
      if (cluster.agents.includes(machine.host)) await awaitBalancer(project.folder, print);
      await untilHealthy(project);
    },
  );
  silenceRenewal(await project.cluster(), replicas, AFTERMATH_SEC);
  print("done; all services are healthy");
  if (stack.hasFormerSubnets)
    print("the stack has subnets that are empty now; to remove them, run npx cdktf-mesos deploy");
}

/** Lists the machines to replace. The only master of a cluster is kept, unless that is accepted. */
function toReplace({ outdated, onlyMasters }: MachineStack, accept: boolean): OutdatedMachine[] {
  const isSpared = ({ address }: OutdatedMachine) => !accept && onlyMasters.includes(address);
  for (const machine of outdated) {
    print(
      isSpared(machine)
        ? `${machine.name} is out of date too, but stays: without the only master all services stop, and databases ` +
            "without volumes lose their data. To replace it, add --accept"
        : `${machine.name}: ${machine.differences.join("; ")}`,
    );
  }
  return outdated.filter((machine) => !isSpared(machine));
}

/** Does some work on one batch of machines after another. @throws Error if the time window has closed */
async function inBatches<Machine extends { readonly name: string }>(
  machines: readonly Machine[],
  between: TimeWindow | undefined,
  work: (next: readonly [Machine, ...Machine[]], outlook: string) => Promise<unknown>,
  nextOf = (left: readonly Machine[]): readonly Machine[] => left.slice(0, 1),
): Promise<void> {
  for (let left = machines; left.length > 0;) {
    if (between !== undefined && !isWithin(between, new Date()))
      throw new Error(
        `it is not between ${between.text}, so ${left.map(({ name }) => name).join(", ")} must wait; run renew again then`,
      );
    const next = nextOf(left) as [Machine];
    left = left.filter((machine) => !next.includes(machine));
    await work(
      next,
      left.length === 0 ? "it is the last one" : `then ${plural(left.length, "is", "are")} left`,
    );
  }
}

/**
 * Waits until all replicas are healthy. It runs before and after each machine, so it also suspends nightly reboots and alerts.
 *
 * @returns the replicas
 */
async function untilHealthy({ cluster }: DeployedProject): Promise<readonly ReplicaStatus[]> {
  const deployed = await cluster();
  await suspendReboots(deployed, print);
  const deadline = Date.now() + HEALTHY_SEC * 1000;
  for (;;) {
    // While masters change, it is normal that none answers.
    let unhealthy: string[] | undefined;
    const replicas = await queryReplicas(deployed).catch(
      ({ message }: Error) => ((unhealthy = [message]), []),
    );
    unhealthy ??= replicas.filter((replica) => !isHealthy(replica)).map(replicaName);
    if (unhealthy.length === 0) {
      silenceRenewal(deployed, replicas, MACHINE_SEC);
      return replicas;
    }
    if (Date.now() > deadline) {
      throw new Error(
        `all services must be healthy within ${HEALTHY_SEC} s before the next machine goes, got ` +
          `${unhealthy.join(", ")}; see ${COMMAND} status, and run renew again`,
      );
    }
    await sleep(POLL_MS);
  }
}

/** Silences all alerts from now on: machines and services that `renew` stops are no incident. A failure does not stop the renewal. */
function silenceRenewal(cluster: DeployedCluster, replicas: readonly ReplicaStatus[], seconds: number): void {
  if (!replicas.some(({ service }) => service === ALERTS_TASK)) return;
  try {
    print(silence(alertmanagerOf(cluster), { what: ALL, seconds, by: "renew" }));
  } catch (error) {
    progress(`alerts are not silenced: ${(error as Error).message}`);
  }
}
