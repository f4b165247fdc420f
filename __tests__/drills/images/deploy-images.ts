import type { Lab } from "../../../tools/simulation/lab";
import { within } from "../../../tools/simulation/lab/within";
import type { SimulatedProject } from "../../../tools/simulation/project/simulated-project";
import { cdktf } from "../cdktf-command";
import { inContainer, LabCluster } from "../lab-cluster";
import { type AppImage, taskNameOf } from "./app-images";

/** Name of the stack that `main.ts` here has. */
export const IMAGES_STACK = "images";

/** Variable with the names of its tasks. */
export const IMAGES_VARIABLE = "LAB_IMAGES";

/** How long an application may take to do its work, in seconds, once it is healthy. */
const WORK_SEC = 60;

const OPTIONS = [
  "--app=node --require tsx/cjs __tests__/drills/images/main.ts",
  // the other stacks keep their folders
  "--output=images.out",
  // a host has few processors for so many servers that start
  ...["--auto-approve", "--skip-provider-lock", "--terraform-parallelism", "4"],
];

/**
 * Deploys or destroys a `MesosTask` for each image, on a cluster that is up.
 *
 * @param env settings of the cluster
 * @throws Error with the end of the output, if a task does not become healthy
 */
export async function deployImages(
  project: SimulatedProject<Lab>,
  verb: "deploy" | "destroy",
  images: readonly AppImage[],
  env: Readonly<Record<string, string>> = {},
): Promise<void> {
  const names = images.map(taskNameOf).join();
  await cdktf(project, [verb, IMAGES_STACK, ...OPTIONS], { ...env, [IMAGES_VARIABLE]: names });
}

/**
 * Checks that the application of an image works, with a command in its container.
 *
 * @throws Error with its answer, if that is not the expected one
 */
export async function checkWork(lab: Lab, image: AppImage): Promise<void> {
  const name = taskNameOf(image);
  await within(WORK_SEC, name, async () => {
    const task = await new LabCluster(lab).taskOf(name);
    const run = (command: string) => inContainer(task.machine, task.id, "bash", "-c", command);
    const { stdout, stderr } = await run(image.work);
    if (!image.result.test(stdout))
      throw new Error(`${image.work} must print ${image.result}, got ${stdout}${stderr}`);
    const [, heapMiB] = /"heapMiB":(\d+)/.exec(stdout) ?? [];
    const limit = (await run("cat /sys/fs/cgroup/memory.max")).stdout;
    // with control groups of version 1 there is no such file
    if (heapMiB === undefined || limit === "") return;
    if (!(Number(heapMiB) * 2 ** 20 <= Number(limit)))
      throw new Error(`a heap of ${heapMiB} MiB must fit into the limit, got ${limit}`);
  });
}
