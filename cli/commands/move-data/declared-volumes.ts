import type { DeployedProject } from "../../../client/cluster/deployed-cluster";
import { contains } from "../../../lib/contracts/data-losses";
import { IMAGE_VOLUMES_PATH } from "../../../lib/contracts/definition-format";
import { clusterSummaries, constructPaths, type Template } from "../../../client/stacks/template";
import { readProject } from "../../../client/stacks/stack-files";

/** A task with volumes, as the comment of a synthesized stack lists it. */
export interface DeclaredTask {
  readonly name: string;
  readonly stack: string;
  /** Whether its volumes come from the record of the data, and may be folders of a shared volume. */
  readonly isRecorded?: boolean;
  /** Whether its data is in another volume, and so exists even while no task runs. */
  readonly isInVolume?: boolean;
  readonly volumes: readonly { readonly name: string; readonly path: string; readonly subPath?: string }[];
}

type Mounted = Omit<DeclaredTask["volumes"][number], "path">;

/** The tasks with volumes on the cluster, without the mount that keeps an image's `VOLUME`. */
export function declaredTasks({ folder, stack: home }: DeployedProject): DeclaredTask[] {
  const all = [...readProject(folder)].flatMap(([stack, template]) =>
    clusterSummaries(template).map(([, summary]) => ({ ...summary, stack })),
  );
  const clusters = all.flatMap(({ name, stack }) => (stack === home ? name : []));
  return all
    .filter(({ name, stack, isImported }) => clusters.includes(name) && (isImported || stack === home))
    .flatMap(({ stack, tasks = [] }) =>
      tasks.flatMap(({ name, volumes }) =>
        volumes ? { name, stack, volumes: volumes.filter(({ path }) => path !== IMAGE_VOLUMES_PATH) } : [],
      ),
    );
}

/**
 * Refuses a copy that would replace other data: it takes the place of the whole volume, or of the folder of a Compose service.
 *
 * @param users the live services and jobs
 */
export function refuseShared(
  moved: readonly DeclaredTask[],
  users: readonly { readonly volumes?: readonly Mounted[] }[],
): void {
  const mountsBeside = (task?: DeclaredTask) =>
    [...moved, ...users].filter((one) => one !== task).flatMap(({ volumes = [] }) => volumes);
  const mounts = mountsBeside().map(({ name }) => name);
  for (const task of moved) {
    if (task.isRecorded) {
      refuseUsed(task, mountsBeside(task));
      continue;
    }
    const shared = task.volumes.find(
      ({ name, subPath }) => subPath !== undefined || mounts.indexOf(name) < mounts.lastIndexOf(name),
    );
    if (shared === undefined) continue;
    throw new Error(
      `the data of ${task.name} would replace all of the volume ${shared.name}, which has another mount or a 'subPath'; ` +
        "move each folder into a volume of its own, and add other mounts afterwards",
    );
  }
}

function refuseUsed({ name, volumes }: DeclaredTask, others: readonly Mounted[]): void {
  const folderOf = ({ name: volume, subPath: folder = "" }: Mounted) => ({ volume, folder });
  const used = volumes.find((own) => others.some((other) => contains(folderOf(own), folderOf(other))));
  if (used === undefined) return;
  throw new Error(
    `the data of ${name} at ${used.path} would replace that of another mount; give this path a named volume of its own`,
  );
}

/** Addresses of the resources that exist once the agents offer their volumes. */
export function offersIn(template: Template): string[] {
  return [...constructPaths(template)].flatMap(([address, path]) =>
    /\/Volumes\/Host-[^/]+\/Offer$/.test(path) ? address : [],
  );
}
