import { settingEnvName } from "../../../lib/app/settings/schema";
import { plural } from "../../../tools/terminal/plural";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { APP_IMAGES, taskNameOf } from "./app-images";
import { deployImages, checkWork } from "./deploy-images";
import { buildImages } from "./image-layout";

/** The stack of the cluster alone: without Sock Shop, the applications have room. */
const CLUSTER = [...MESOS_STACK, "--ignore-missing-stack-dependencies"];

/** The cluster, on which all of them fit. The machines of a lab share the memory of its host. */
const SETTINGS = {
  [settingEnvName("masterCount")]: "1",
  [settingEnvName("agentCount")]: "1",
  [settingEnvName("agentCpus")]: "16",
  [settingEnvName("agentMemoryMiB")]: "24000",
};

/** A drill for each image. */
const IMAGE_DRILLS = APP_IMAGES.map((image) => ({
  name: taskNameOf(image),
  title: `${image.image} ${image.needs}`,
  image,
}));

/** Images like those that people run, each of which needs something else of its agent. */
export const APPLICATIONS: Part = { drills: IMAGE_DRILLS, play };

/** Builds the images, and deploys them on a cluster with one agent. */
async function play(options: RunOptions): Promise<Run> {
  const { source, print } = options;
  const drills = chosen(IMAGE_DRILLS, options);
  const images = drills.map(({ image }) => image);
  const archives = await buildImages(images, source, print);
  return playInLab({ ...options, images: archives }, async ({ lab, interrupt, startProject, step }) => {
    const project = await startProject();
    const title = `a cluster runs ${plural(images.length, "application")}, each as a task with its image alone`;
    await step(title, async () => {
      await cdktf(project, ["deploy", ...CLUSTER], SETTINGS);
      await deployImages(project, "deploy", images, SETTINGS);
    });
    for (const drill of drills)
      if (!interrupt.happened) await step(drill.title, () => checkWork(lab, drill.image));
    await step("they are destroyed", async () => {
      await deployImages(project, "destroy", images, SETTINGS);
      await cdktf(project, ["destroy", ...CLUSTER], SETTINGS);
    });
  });
}
