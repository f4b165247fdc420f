/** Moves volumes to other agents. */
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { suspendReboots } from "../../../client/cluster/machines/night-reboots";
import { onEach } from "../../../client/cluster/ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../../../client/cluster/ssh/ssh-args";
import {
  allowingSources,
  declaredVolumes,
  volumeNamed,
} from "../../../client/cluster/volumes/deployed-volumes";
import { makeSnapshot, newestSnapshot } from "../../../client/cluster/volumes/snapshots";
import { queryVolumes, noteBackups } from "../../../client/cluster/volumes/volume-states";
import { withVolumeLocks } from "../../../client/cluster/volumes/volume-lock";
import { startUsers, stopUsers, usersOf } from "../../../client/cluster/volumes/volume-users";
import type { ApplyOptions } from "../../deploy/apply";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { deployInPhases, type PhasedDeployer } from "../../deploy/phased-deployer";
import { COMMAND, print, progress } from "../../../client/terminal/print";
import { refuseRemovedMachines } from "../../../client/terraform/removed-machines";
import { FolderCopy } from "./folder-copy";
import { describeMove, type Move, movesOf } from "./rules";

/** Options of the command `move-volume`. */
export interface MoveOptions extends ApplyOptions {
  readonly startEmpty?: boolean;
}

/** @throws Error if the program's edit is refused, or a phase fails; the next call continues */
export function moveVolumes(options: MoveOptions): Promise<void> {
  const work = async (deployer: PhasedDeployer) => {
    const pending: PhasedDeployer[] = [];
    for (const one of [deployer, ...deployer.others])
      if ((await movesIn(one, deployer)).length > 0) pending.push(one);
    if (pending.length === 0) {
      progress("every volume is on the agent that the program names; deploying what is left");
      return deployer.deployAll();
    }
    if (pending[0] !== deployer) await deployMachines(deployer);
    const moves: Move[] = [];
    for (const one of pending) moves.push(...(await moveAll(one, () => movesIn(one, deployer), options)));
    await deployer.deployOthers();
    print(
      `done; ${moves.map(({ from, to }) => `${from.name} is on ${machineName(deployer.cluster, to)}`).join(", ")}`,
    );
  };
  return deployInPhases("move-volume", options, work, true);
}

/** The moves of one stack. The state of the cluster's stack has the machines. */
async function movesIn(deployer: PhasedDeployer, ofCluster: PhasedDeployer): Promise<Move[]> {
  const { volumes = [], name } = deployer.cluster;
  if (deployer !== ofCluster && declaredVolumes(deployer.home.template, name).length === 0) return [];
  const machines =
    deployer === ofCluster ? [] : (await ofCluster.state()).filter(({ type }) => type === "aws_instance");
  return movesOf(volumes, deployer.home.template, [...(await deployer.state()), ...machines]);
}

/** Deploys the cluster's stack, from which another stack learns of the new agent. */
async function deployMachines(deployer: PhasedDeployer): Promise<void> {
  const planned = await deployer.plan();
  refuseRemovedMachines(planned.plan);
  await deployer.approve(planned, [], `Deploy ${deployer.home.name} first?`);
  await deployer.apply(planned);
}

async function moveAll(
  deployer: PhasedDeployer,
  find: () => Promise<Move[]>,
  options: MoveOptions,
): Promise<Move[]> {
  let moves = await find();
  const lost = await lostFolders(deployer.cluster, moves, options);
  if (lost.length > 0) {
    const planned = await plan(deployer, moves);
    const loss = `These volumes will be EMPTY until you restore a backup: ${lost.join(", ")}.`;
    await deployer.approve(planned, [loss], "Go on without their data?");
    await deployer.apply(planned);
  } else {
    if (await addAgents(deployer, moves)) moves = await find();
    await carry(deployer, moves);
  }
  return moves;
}

/** @throws Error if an old agent does not answer, unless none does, and their folders may start empty */
async function lostFolders(
  cluster: DeployedCluster,
  moves: readonly Move[],
  { startEmpty }: MoveOptions,
): Promise<string[]> {
  const runs = await onEach(cluster, [...new Set(moves.map(({ from }) => from.host))], "true");
  const silent = runs.filter(({ status }) => status === SSH_COULD_NOT_CONNECT);
  if (silent.length === 0) return [];
  const areAllLost = silent.length === runs.length && moves.every(({ way }) => way === "copy");
  if (startEmpty && areAllLost) return moves.map(({ from }) => from.name);
  const fix = moves.some(({ from }) => from.machine !== undefined)
    ? `undo the edit, and first run: npx ${COMMAND} replace MACHINE`
    : `restore its volumes on their new agent: npx ${COMMAND} recover`;
  throw new Error(
    `${silent.map(({ host, stderr }) => `${machineName(cluster, host)} does not answer (${stderr})`).join(", ")}. If it is lost, ${fix}`,
  );
}

/** Deploys the new agents that came with the same edit, while all services run. Returns whether there were any. */
async function addAgents(deployer: PhasedDeployer, moves: readonly Move[]): Promise<boolean> {
  const { agents, ownLogins } = deployer.cluster;
  const isLive = (name: string) => agents.some((host) => (ownLogins?.get(host)?.name ?? host) === name);
  const early = moves.filter(({ from, to, lacksMachine }) =>
    from.machine === undefined ? !isLive(to) : lacksMachine,
  );
  if (early.length === 0) return false;
  const planned = await deployer.plan(early.flatMap(({ agent }) => agent));
  refuseRemovedMachines(planned.plan);
  const reason = "The new agent must join first. No service will be down for that.";
  await deployer.approve(planned, [reason], "Add the agent?");
  await deployer.apply(planned);
  return true;
}

/** Plans the whole stack with the volumes on their new agents. */
function plan(
  deployer: PhasedDeployer,
  moves: readonly Move[],
  snapshots = new Map<Move, string>(),
): Promise<PlannedStack> {
  Object.assign(process.env, allowingSources(moves.map((move) => [move.from, snapshots.get(move) ?? ""])));
  const disks = moves.flatMap(({ way, from }) => (way === "snapshot" && from.disk ? from.disk.address : []));
  return deployer.plan([], [...moves.map(({ record }) => record), ...disks]);
}

async function carry(deployer: PhasedDeployer, moves: readonly Move[]): Promise<void> {
  const { cluster } = deployer;
  let planned = await plan(deployer, moves);
  refuseRemovedMachines(planned.plan);
  const after = await deployer.clusterAfter(planned);
  const copies = moves
    .filter(({ way }) => way === "copy")
    .map(
      ({ from }) => new FolderCopy(from, [cluster, from.host], [after, volumeNamed(after, from.name).host]),
    );
  const volumes = moves.map(({ from }) => from);
  const services = await usersOf(cluster, volumes);
  const lines = moves.map((move) => describeMove(cluster, move));
  for (const copy of copies) lines.push(await copy.check());
  const down =
    services.length === 0
      ? "No service will be down."
      : `Down until they have started on the new agent: ${services.join(", ")}.`;
  lines.push(`${down} Jobs that use a moving volume are ended, and new runs wait.`);
  await deployer.approve(planned, lines, "Move the data?");
  // A first snapshot, while the services run, makes the second one fast.
  await takeSnapshots(deployer, moves);
  const states = await queryVolumes(cluster, volumes);
  await suspendReboots(cluster, progress);
  await withVolumeLocks(cluster, volumes, { kind: "move", signal: deployer.signal }, async () => {
    try {
      await stopUsers(cluster, services, volumes);
      for (const copy of copies) await copy.copy();
      const snapshots = await takeSnapshots(deployer, moves);
      if (snapshots.size > 0) planned = await plan(deployer, moves, snapshots);
      for (const copy of copies) await copy.switch();
      deployer.signal.throwIfAborted();
    } catch (error) {
      progress("nothing has moved, so the services start again on their old agent");
      await Promise.all(copies.map((copy) => copy.undo()))
        .then(() => startUsers(cluster, services, volumes))
        .catch(({ message }: Error) => progress(`that has failed too, so run move-volume again: ${message}`));
      throw error;
    }
    await deployer.apply(planned).catch((error: unknown) => {
      for (const copy of copies) progress(copy.retainAdvice());
      throw error;
    });
  });
  for (const copy of copies) print(copy.deleteAdvice());
  await noteBackups(await deployer.clusterNow(), states);
}

/** Completed snapshots of the disks that change their zone. */
async function takeSnapshots(
  { cluster, signal }: PhasedDeployer,
  moves: readonly Move[],
): Promise<Map<Move, string>> {
  const snapshots = new Map<Move, string>();
  for (const move of moves) {
    const { from, way, lacksDisk } = move;
    if (way !== "snapshot" || from.disk === undefined) continue;
    const [flush] = await onEach(cluster, [from.host], "sudo sync");
    if (flush?.status !== 0)
      throw new Error(`${from.agent} has not written ${from.name} to its disk: ${flush?.stderr}`);
    snapshots.set(
      move,
      lacksDisk ? newestSnapshot(from, from.disk) : await makeSnapshot(from, from.disk, undefined, signal),
    );
  }
  return snapshots;
}
