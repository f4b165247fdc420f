import type { DeployedProject } from "../../cluster-client/deployed-cluster";
import {
  type DataLoss,
  getsOwnVolume,
  isMovable,
  lossText,
  recordedServices,
} from "../../../lib/contracts/data-losses";
import { dataRecords, lostData } from "../../deploy/kept-data";
import { readStack, stackFolder } from "../../stacks/stack-files";
import { allResourcesOf } from "../../stacks/template";
import { StackRunner } from "../../terraform/stack-runner";
import type { DeclaredTask } from "./declared-volumes";

/**
 * The services whose deploy is refused because the data of a `VOLUME` would not be in its new place, with only the folders for that.
 *
 * @param createVolumes runs before the plan of another stack than the cluster's, which needs them
 * @throws Error if the deploy has other losses too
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
    const replaced = dataRecords(runner.template);
    if (replaced.length === 0) continue;
    if (stack !== project.stack) await createVolumes();
    const losses = await runner.withPlan({ replaced }, (planned) => lostData(planned));
    const others = losses.filter(
      (loss) => !(isMovable(loss) || getsOwnVolume(loss)) || loss.cluster !== name,
    );
    if (others.length > 0) throw new Error(lossText(others));
    tasks.push(...tasksFor(stack, losses));
  }
  return tasks;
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
    volumes: losses
      .filter(({ formerTask }) => formerTask === name)
      .flatMap(({ path, to }) => (to ? { name: to.volume, path, subPath: to.folder || undefined } : []))
      .sort((a, b) => a.path.length - b.path.length),
  }));
}
