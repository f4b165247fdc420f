/** Moves volumes to other agents. */
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { holdReboots } from "../../../client/cluster/machines/night-reboots";
import { onEach } from "../../../client/cluster/ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../../../client/cluster/ssh/ssh-args";
import {
  allowingSources,
  declaredVolumes,
  volumeNamed,
} from "../../../client/cluster/volumes/deployed-volumes";
import { makeSnapshot, newestSnapshot } from "../../../client/cluster/volumes/snapshots";
import { askVolumes, noteBackups } from "../../../client/cluster/volumes/volume-states";
import { holdingVolumes } from "../../../client/cluster/volumes/volume-lock";
import { startUsers, stopUsers, usersOf } from "../../../client/cluster/volumes/volume-users";
import type { ApplyOptions } from "../../deploy/apply";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { inSteps, type Steps } from "../../deploy/steps";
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
  const work = async (steps: Steps) => {
    const pending: Steps[] = [];
    for (const one of [steps, ...steps.others]) if ((await movesIn(one, steps)).length > 0) pending.push(one);
    if (pending.length === 0) {
      progress("every volume is on the agent that the program names; deploying what is left");
      return steps.deployAll();
    }
    if (pending[0] !== steps) await deployMachines(steps);
    const moves: Move[] = [];
    for (const one of pending) moves.push(...(await moveAll(one, () => movesIn(one, steps), options)));
    await steps.deployOthers();
    print(
      `done; ${moves.map(({ from, to }) => `${from.name} is on ${machineName(steps.cluster, to)}`).join(", ")}`,
    );
  };
  return inSteps("move-volume", options, work, true);
}

/** The moves of one stack. The state of the cluster's stack has the machines. */
async function movesIn(steps: Steps, ofCluster: Steps): Promise<Move[]> {
  const { volumes = [], name } = steps.cluster;
  if (steps !== ofCluster && declaredVolumes(steps.home.template, name).length === 0) return [];
  const machines =
    steps === ofCluster ? [] : (await ofCluster.state()).filter(({ type }) => type === "aws_instance");
  return movesOf(volumes, steps.home.template, [...(await steps.state()), ...machines]);
}

/** Deploys the cluster's stack, from which another stack learns of the new agent. */
async function deployMachines(steps: Steps): Promise<void> {
  const planned = await steps.plan();
  refuseRemovedMachines(planned.plan);
  await steps.ask(planned, [], `Deploy ${steps.home.name} first?`);
  await steps.apply(planned);
}

async function moveAll(steps: Steps, find: () => Promise<Move[]>, options: MoveOptions): Promise<Move[]> {
  let moves = await find();
  const lost = await lostFolders(steps.cluster, moves, options);
  if (lost.length > 0) {
    const planned = await plan(steps, moves);
    const loss = `These volumes will be EMPTY until you restore a backup: ${lost.join(", ")}.`;
    await steps.ask(planned, [loss], "Go on without their data?");
    await steps.apply(planned);
  } else {
    if (await addAgents(steps, moves)) moves = await find();
    await carry(steps, moves);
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
    ? `undo the edit, and first run: npx ${COMMAND} replace NODE`
    : `restore its volumes on their new agent: npx ${COMMAND} recover`;
  throw new Error(
    `${silent.map(({ host, stderr }) => `${machineName(cluster, host)} does not answer (${stderr})`).join(", ")}. If it is lost, ${fix}`,
  );
}

/** Deploys the new agents that came with the same edit, while all services run. Returns whether there were any. */
async function addAgents(steps: Steps, moves: readonly Move[]): Promise<boolean> {
  const { agents, ownLogins } = steps.cluster;
  const isLive = (name: string) => agents.some((host) => (ownLogins?.get(host)?.name ?? host) === name);
  const early = moves.filter(({ from, to, lacksMachine }) =>
    from.machine === undefined ? !isLive(to) : lacksMachine,
  );
  if (early.length === 0) return false;
  const planned = await steps.plan(early.flatMap(({ agent }) => agent));
  refuseRemovedMachines(planned.plan);
  const reason = "The new agent must join first. No service will be down for that.";
  await steps.ask(planned, [reason], "Add the agent?");
  await steps.apply(planned);
  return true;
}

/** Plans the whole stack with the volumes on their new agents. */
function plan(
  steps: Steps,
  moves: readonly Move[],
  snapshots = new Map<Move, string>(),
): Promise<PlannedStack> {
  Object.assign(process.env, allowingSources(moves.map((move) => [move.from, snapshots.get(move) ?? ""])));
  const disks = moves.flatMap(({ way, from }) => (way === "snapshot" && from.disk ? from.disk.address : []));
  return steps.plan([], [...moves.map(({ record }) => record), ...disks]);
}

async function carry(steps: Steps, moves: readonly Move[]): Promise<void> {
  const { cluster } = steps;
  let planned = await plan(steps, moves);
  refuseRemovedMachines(planned.plan);
  const after = await steps.clusterAfter(planned);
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
  await steps.ask(planned, lines, "Move the data?");
  // A first snapshot, while the services run, makes the second one fast.
  await takeSnapshots(steps, moves);
  const states = await askVolumes(cluster, volumes);
  await holdReboots(cluster, progress);
  await holdingVolumes(cluster, volumes, { kind: "move", signal: steps.signal }, async () => {
    try {
      await stopUsers(cluster, services, volumes);
      for (const copy of copies) await copy.copy();
      const snapshots = await takeSnapshots(steps, moves);
      if (snapshots.size > 0) planned = await plan(steps, moves, snapshots);
      for (const copy of copies) await copy.switch();
      steps.signal.throwIfAborted();
    } catch (error) {
      progress("nothing has moved, so the services start again on their old agent");
      await Promise.all(copies.map((copy) => copy.undo()))
        .then(() => startUsers(cluster, services, volumes))
        .catch(({ message }: Error) => progress(`that has failed too, so run move-volume again: ${message}`));
      throw error;
    }
    await steps.apply(planned).catch((error: unknown) => {
      for (const copy of copies) progress(copy.keepAdvice());
      throw error;
    });
  });
  for (const copy of copies) print(copy.deleteAdvice());
  await noteBackups(await steps.clusterNow(), states);
}

/** Completed snapshots of the disks that change their zone. */
async function takeSnapshots({ cluster, signal }: Steps, moves: readonly Move[]): Promise<Map<Move, string>> {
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
