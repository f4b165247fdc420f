import { Command } from "commander";
import { IMAGE_VOLUMES_PATH } from "../../../lib/contracts/definition-format";
import { synthesizedProject } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster, DeployedProject } from "../../../client/cluster/deployed-cluster";
import { skipSynthOption, withEditsOption } from "../../command-line/deploy-options";
import { applyPreservingMachines, type ApplyOptions, checkPlan } from "../../deploy/machines/machine-stack";
import type { EditOptions } from "../../deploy/machines/other-edits";
import { refuseOlderCommits } from "../../deploy/planned-commits";
import { buildsAndChecks } from "../../deploy/prepare-first";
import { resolveMachine } from "../../../client/cluster/nodes";
import { operating } from "../../../client/cluster/operations";
import { queryJobs } from "../../../client/cluster/jobs";
import { queryReplicas, type ReplicaStatus } from "../../../client/cluster/replicas";
import { firstLine, outputOf } from "../../../client/cluster/ssh/stream";
import type { SynthOptions } from "../../../client/stacks/current-stacks";
import { type PlanScope, StackRunner } from "../../../client/terraform/stack-runner";
import { volumeNamed } from "../../../client/cluster/volumes/deployed-volumes";
import { startVolumeData, switchData, unpack } from "../../../client/cluster/volumes/volume-data";
import { withVolumeLock } from "../../../client/cluster/volumes/volume-lock";
import { stopForOperation } from "../../../client/cluster/volumes/volume-users";
import { CLUSTER_HELP } from "../../command-line/help";
import { COMMAND, print, progress } from "../../../client/terminal/print";
import { type DeclaredTask, declaredTasks, offersIn, refuseShared } from "./declared-volumes";
import { freeingCapacity } from "./free-capacity";
import { isOfApplication, recordedTasks } from "./recorded-tasks";

/** Interval of the keep-alive that makes an agent keep its task frozen, in milliseconds. */
const ALIVE_MS = 10_000;

const HELP = `
It deploys the volumes, pauses each task, copies its data through this
computer, and deploys the services. If the copying fails, the task goes on as
before. It refuses services with several replicas. If it is interrupted, run it
again before you deploy.

It also copies a task's data from one volume into another, such as from
image-volumes into a volume of its own.
${CLUSTER_HELP}`;

export const command: Command = new Command("move-data")
  .description(
    "Give live tasks the volumes that the stacks declare, with the data of their containers. " +
      "Run it instead of a deploy.",
  )
  .addOption(withEditsOption())
  .addOption(skipSynthOption())
  .addHelpText("after", HELP)
  .action((options: SynthOptions & EditOptions) => moveData(synthesizedProject(options), options));

/**
 * Gives live tasks the volumes that their stacks declare, with the data of their containers. After an interruption, the next call goes on.
 *
 * @throws Error if a phase fails; a task whose data was not copied goes on
 */
async function moveData(project: DeployedProject, { withEdits }: EditOptions): Promise<void> {
  await refuseOlderCommits(project.folder, await project.cluster());
  const replicas = await queryReplicas(await project.cluster());
  const tasks = await tasksToMove(project, replicas, { withEdits });
  if (tasks.length === 0)
    return print("nothing to do: no live task lacks the volumes that the synthesized stacks declare");
  refuseShared(tasks, [...replicas, ...(await queryJobs(await project.cluster())).jobs]);
  // This refuses a service with several replicas before another one is stopped.
  for (const task of tasks) sourceOf(replicas, task);
  const edits = { withEdits, movesData: true, intended: tasks.map(({ name }) => name) };
  const runners = [...new Set(tasks.map(({ stack }) => stack))].map((stack) =>
    StackRunner.open(project.folder, stack),
  );
  try {
    await createVolumes(project, edits);
    // Their plans need the volumes. No task has been stopped yet.
    for (const runner of runners) await prepare(runner, edits);
    const cluster = await project.cluster();
    await operating(cluster, { kind: "move", names: edits.intended }, async () => {
      for (const task of tasks) await moveTask(cluster, task);
    });
  } catch (error) {
    progress(
      "run move-data again before you deploy: a deploy would restart tasks without the data that is not moved yet",
    );
    throw error;
  }
  // To refuse edits now would leave the services down.
  const checked = { edits: { withEdits: true, movesData: true } };
  try {
    for (const runner of runners) await freeingCapacity(await project.cluster(), deploy(runner, checked, {}));
  } catch (error) {
    progress(`the data is in its volumes; to start the services with it, run: npx ${COMMAND} deploy`);
    throw error;
  }
  print(`done; these have volumes now: ${tasks.map(({ name }) => name).join(", ")}`);
}

/** Checks the plan and the agents, and builds the images. If one of these failed later, the services would stay down. */
async function prepare(runner: StackRunner, edits: EditOptions): Promise<void> {
  const targets = await runner.withPlan({}, async (planned) => {
    await checkPlan(planned, edits);
    return buildsAndChecks(planned);
  });
  if (targets.length > 0) await deploy(runner, { edits }, { targets });
}

async function tasksToMove(
  project: DeployedProject,
  replicas: readonly ReplicaStatus[],
  edits: EditOptions,
): Promise<DeclaredTask[]> {
  const declared = declaredTasks(project);
  const lacking = declared.filter(
    ({ name, volumes }) =>
      volumes.length > 0 && replicas.some((one) => one.service === name && !hasOwnVolumes(one)),
  );
  const recorded = await recordedTasks(project, declared, () => createVolumes(project, edits));
  // The services of an application get folders too, for the files that a deploy uploads.
  const others = lacking.filter(
    ({ name, stack, volumes }) =>
      volumes.every(({ subPath }) => subPath === undefined) || !isOfApplication(project, stack, name),
  );
  // A task may get a volume of its own, and a folder for another VOLUME of its image.
  const withOwn = (task: DeclaredTask): DeclaredTask => {
    const own = others.find(({ name }) => name === task.name)?.volumes ?? [];
    const more = task.volumes.filter(({ path }) => !own.some((one) => `${path}/`.startsWith(`${one.path}/`)));
    return { ...task, volumes: [...own, ...more] };
  };
  return [
    ...others.filter(({ name }) => !recorded.some((one) => one.name === name)),
    ...recorded.map(withOwn),
  ];
}

function hasOwnVolumes({ volumes = [] }: ReplicaStatus): boolean {
  return volumes.some(({ path }) => path !== IMAGE_VOLUMES_PATH);
}

/** Deploys the stack of the cluster, and the others that have volumes, but none of their services. */
async function createVolumes(project: DeployedProject, edits: EditOptions): Promise<void> {
  const stacks = new Set([project.stack, ...declaredTasks(project).map(({ stack }) => stack)]);
  const runners = [...stacks].map((stack) => StackRunner.open(project.folder, stack));
  if (runners.every(({ template }) => offersIn(template).length === 0))
    throw new Error(`the stack ${project.stack} has no volumes; name the one that has with --stack`);
  for (const runner of runners) {
    const offers = offersIn(runner.template);
    if (offers.length > 0 || !runner.hasServices)
      await deploy(runner, { edits }, { targets: runner.hasServices ? offers : [] });
  }
}

async function deploy(runner: StackRunner, options: ApplyOptions, scope: PlanScope): Promise<void> {
  progress(`deploying ${runner.name}`);
  await applyPreservingMachines(runner, scope, options);
}

/** Copies the data of a task while it is frozen, and stops its service. */
async function moveTask(cluster: DeployedCluster, task: DeclaredTask): Promise<void> {
  const { name, volumes } = task;
  const running = sourceOf(await queryReplicas(cluster), task);
  if (running === undefined) return;
  const host = await resolveMachine(cluster, running.agent);
  const freezer = startVolumeData(cluster, host, "hold", running.task);
  const alive = setInterval(() => freezer.input.write("\n"), ALIVE_MS);
  try {
    const pid = await firstLine(freezer);
    for (const { name: volumeName, path, subPath } of volumes) {
      const volume = volumeNamed(cluster, volumeName);
      progress(`copying ${path} of ${name} to the volume ${volumeName}`);
      await withVolumeLock(cluster, volume, { kind: "move" }, async (locked) => {
        await unpack(cluster, locked, outputOf(startVolumeData(cluster, host, "pack-container", pid, path)));
        await switchData(cluster, locked, { subPath });
      });
    }
    // rejects if the task has resumed meanwhile
    await Promise.race([freezer.ended, Promise.resolve()]);
    await stopForOperation(cluster, name);
    freezer.input.write("kill\n");
  } finally {
    clearInterval(alive);
    freezer.input.end();
  }
  await freezer.ended;
}

/** @throws Error if the data is in a volume, and no container can give it: the service would start without it */
function sourceOf(
  replicas: readonly ReplicaStatus[],
  { name, isRecorded, isInVolume }: DeclaredTask,
): ReturnType<typeof runningTask> {
  const running = runningTask(replicas, name, isRecorded);
  if (running !== undefined || !isInVolume) return running;
  throw new Error(
    `${name} must run, because its data is copied through its container; run npx ${COMMAND} start ${name}, and then move-data again`,
  );
}

/** The task with the data of a service; undefined if there is none, as after an earlier run has stopped it. */
export function runningTask(
  all: readonly ReplicaStatus[],
  service: string,
  mayHaveVolumes = false,
): { readonly task: string; readonly agent: string } | undefined {
  const replicas = all.filter((replica) => replica.service === service);
  if (!mayHaveVolumes && replicas.some(hasOwnVolumes)) return undefined;
  const tasks = replicas.flatMap(({ task, mesos }) => mesos.map((one) => ({ task, ...one })));
  if (tasks.length <= 1) return tasks[0];
  throw new Error(
    `${service} must have one task whose data is moved, got ${tasks.length}; deploy it with one replica first`,
  );
}
