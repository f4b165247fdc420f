import type { DeployedProject } from "../../../client/cluster/deployed-cluster";
import { removedVolumes } from "../../../client/cluster/volumes/deployed-volumes";
import {
  type DataLoss,
  getsOtherVolume,
  isMovable,
  lossText,
  recordedServices,
} from "../../../lib/contracts/data-losses";
import { hasDataRecord, lostData } from "../../deploy/data-guard";
import { readStack, stackFolder } from "../../../client/stacks/stack-files";
import { allResourcesOf } from "../../../client/stacks/template";
import { StackRunner } from "../../../client/terraform/stack-runner";
import type { DeclaredTask } from "./declared-volumes";

/**
 * The services whose deploy is refused because the data of a `VOLUME` would not be in its new place, with only the folders for that.
 *
 * @param createVolumes runs before the plan of another stack than the cluster's, which needs them
 * @throws Error if the deploy has other losses too, or removes a volume with data that is to be copied
 */
export async function recordedTasks(
  project: DeployedProject,
  declared: readonly DeclaredTask[],
  createVolumes: () => Promise<void>,
): Promise<DeclaredTask[]> {
  const { name } = await project.cluster();
  const tasks: DeclaredTask[] = [];
  for (const stack of new Set(declared.map((task) => task.stack))) {
    const runner = StackRunner.open(project.folder, stack);
    if (!hasDataRecord(runner.template)) continue;
    if (stack !== project.stack) await createVolumes();
    const [losses, removed] = await runner.withPlan(
      {},
      async (planned) => [await lostData(planned), removedVolumes(planned.plan ?? {})] as const,
    );
    const others = losses.filter(
      (loss) => !(isMovable(loss) || getsOtherVolume(loss)) || loss.cluster !== name,
    );
    if (others.length > 0) throw new Error(lossText(others));
    refuseRemovedSource(losses, removed);
    tasks.push(...tasksFor(stack, losses));
  }
  return tasks;
}

/** The plan that creates the new volumes also releases those that have left the program, and kills the tasks that use their disks. */
function refuseRemovedSource(losses: readonly DataLoss[], removed: readonly string[]): void {
  for (const { formerTask, from } of losses) {
    if (from === undefined || !removed.includes(from.volume)) continue;
    throw new Error(
      `the data of ${formerTask} is in the volume ${from.volume}, which would be removed before the copy. Nothing was changed.\n` +
        "Declare that volume before your tasks, run move-data again, and then delete the line:\n" +
        `  cluster.addVolume("${from.volume}"); // on AWS, with its size, as in { sizeGiB: 20 }`,
    );
  }
}

/** Whether a task is a service of a Compose application. */
export function isOfApplication({ folder }: DeployedProject, stack: string, name: string): boolean {
  return allResourcesOf(readStack(stackFolder(folder, stack)))
    .flatMap(({ args }) => recordedServices(args.input))
    .some(({ task, isTask }) => task === name && !isTask);
}

/** Outer folders come first, because a copy replaces all that its folder has. */
function tasksFor(stack: string, losses: readonly DataLoss[]): DeclaredTask[] {
  return [...new Set(losses.map(({ formerTask }) => formerTask))].map((name) => ({
    name,
    stack,
    isRecorded: true,
    isInVolume: losses.some((loss) => loss.formerTask === name && getsOtherVolume(loss)),
    volumes: losses
      .filter(({ formerTask }) => formerTask === name)
      .flatMap(({ path, to }) => (to ? { name: to.volume, path, subPath: to.folder || undefined } : []))
      .sort((a, b) => a.path.length - b.path.length),
  }));
}
