// Images like those that people run, each of which needs something else of its agent.
import { settingEnvName } from "../../../lib/app/settings/schema";
import type { Lab } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { describeCluster, lab, type RunOptions } from "../harness";
import { inContainer, LabCluster } from "../lab-cluster";
import { APP_IMAGES, type AppImage, IMAGES_STACK, IMAGES_VARIABLE, taskNameOf } from "./app-images";
import { buildImages } from "./image-layout";

/** How long an application may take to do its work, in seconds, once it is healthy. */
const WORK_SEC = 60;

/** The stack of the cluster alone: without Sock Shop, the applications have room. */
const CLUSTER = [...MESOS_STACK, "--ignore-missing-stack-dependencies"];

const TASKS = [
  IMAGES_STACK,
  "--app=node --require tsx/cjs __tests__/drills/images/main.ts",
  // the other stacks keep their folders
  "--output=images.out",
  // a host has few processors for so many servers that start
  ...["--auto-approve", "--skip-provider-lock", "--terraform-parallelism", "4"],
];

/** A cluster, and a second stack with a task for each image. */
class ImageStacks {
  public readonly cluster: LabCluster;
  private readonly env: Record<string, string>;
  private tasks?: Promise<unknown>;

  constructor(
    private readonly project: SimulatedProject<Lab>,
    options: RunOptions,
  ) {
    this.cluster = new LabCluster(project.account);
    this.env = {
      [settingEnvName("masterCount")]: String(options.masters),
      [settingEnvName("agentCount")]: String(options.agents),
      // All tasks fit on one agent. The machines of a lab share the memory of its host.
      [settingEnvName("agentCpus")]: "16",
      [settingEnvName("agentMemoryMiB")]: "24000",
      [IMAGES_VARIABLE]: chosenImages(options).map(taskNameOf).join(),
    };
  }

  public deployCluster(): Promise<unknown> {
    return cdktf(this.project, ["deploy", ...CLUSTER], this.env);
  }

  /** Deploys them once, for all drills. */
  public deployTasks(): Promise<unknown> {
    return (this.tasks ??= cdktf(this.project, ["deploy", ...TASKS], this.env));
  }

  public async destroy(): Promise<void> {
    for (const stack of this.tasks ? [TASKS, CLUSTER] : [CLUSTER])
      await cdktf(this.project, ["destroy", ...stack, SKIP_SYNTH], this.env);
  }
}

describeCluster(
  {
    name: "images",
    masters: 1,
    agents: 1,
    machines: lab({
      prepare: async (options) => ({
        images: await buildImages(chosenImages(options), options.source, options.print),
      }),
    }),
    start: async ({ startProject }, options) => new ImageStacks(await startProject(), options),
    deploy: { title: "a cluster runs without tasks", play: (stacks) => stacks.deployCluster() },
    recover: ({ cluster }) => cluster.leading(),
    destroy: { title: "the tasks and the cluster are destroyed", play: (stacks) => stacks.destroy() },
  },
  (drill) => {
    drill("images-healthy", "a task for each image becomes healthy", (stacks) => stacks.deployTasks());
    for (const image of APP_IMAGES)
      drill(taskNameOf(image), `${image.image} ${image.needs}`, async (stacks, report) => {
        // The deploy may have failed because of another image.
        await Promise.allSettled([stacks.deployTasks()]);
        await checkWork(stacks.cluster, image, report);
      });
  },
);

function chosenImages({ only }: RunOptions): readonly AppImage[] {
  const named = APP_IMAGES.filter((image) => only?.includes(taskNameOf(image)));
  return named.length > 0 ? named : APP_IMAGES;
}

/**
 * Checks that the application of an image works, with a command in its container.
 *
 * @throws Error with its answer, if that is not the expected one
 */
async function checkWork(
  cluster: LabCluster,
  image: AppImage,
  report: (figure: string) => void,
): Promise<void> {
  const name = taskNameOf(image);
  await within(WORK_SEC, name, async () => {
    const task = await cluster.taskOf(name);
    const run = (command: string) => inContainer(task.machine, task.id, "bash", "-c", command);
    const { stdout, stderr } = await run(image.work);
    if (!image.result.test(stdout))
      throw new Error(`${image.work} must print ${image.result}, got ${stdout}${stderr}`);
    const [, heapMiB] = /"heapMiB":(\d+)/.exec(stdout) ?? [];
    if (heapMiB === undefined) return;
    const limit = (await run("cat /sys/fs/cgroup/memory.max")).stdout;
    // On any host, the drill `visible-limit` proves that a task sees its limit.
    if (limit === "")
      return report("its heap is not checked, because this host has no memory controller in cgroup v2");
    if (!(Number(heapMiB) * 2 ** 20 <= Number(limit)))
      throw new Error(`a heap of ${heapMiB} MiB must fit into the limit, got ${limit}`);
  });
}
