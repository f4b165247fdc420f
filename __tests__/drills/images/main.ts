import "../../../lib/app/plain-packages";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";
import { HealthCheck, MesosCluster, MesosTask } from "../../../lib";
import { readContext, StateLocation } from "../../../lib/app";
import {
  absentClusterOutput,
  CLUSTER_OUTPUT,
  readClusterOutput,
} from "../../../lib/app/state/cluster-output";
import { Variables } from "../../../lib/app/variables/variables";
import { APP_IMAGES, type AppImage, IMAGES_STACK, IMAGES_VARIABLE, taskNameOf } from "./app-images";
import { pullName } from "./image-layout";

/** How long an application may take to start on a busy host, in seconds. */
const START_SEC = 300;

/** A stack with a task for each image, on the cluster of the stack `mesos`. */
function main(images: readonly AppImage[]): void {
  const app = new App();
  const stack = new TerraformStack(app, IMAGES_STACK);
  const { settings } = readContext(process.env, app.node.getAllContext() as Record<string, unknown>);
  const state = StateLocation.from(process.cwd(), undefined, process.env);
  state.store(stack);
  new NullProvider(stack, "Null");
  const { privateKeyFile, sshPort: port } = new Variables(stack, settings, false);
  const absent = absentClusterOutput(settings.masterCount);
  const mesos = state.read(stack, "mesos", { [CLUSTER_OUTPUT]: absent });
  const { sshUser: user, ...facts } = readClusterOutput(mesos, settings.masterCount);
  const cluster = MesosCluster.fromAttributes(stack, "Cluster", {
    clusterName: settings.clusterName,
    ...facts,
    ssh: { user, port, privateKeyFile },
  });
  for (const image of images) {
    const taskName = taskNameOf(image);
    new MesosTask(stack, taskName, {
      cluster,
      taskName,
      image: pullName(image),
      environment: image.environment,
      keepImageVolumes: false,
      memoryMiB: image.memoryMiB,
      healthCheck: HealthCheck.tcp(image.port, { graceSec: START_SEC, timeoutSec: 30 }),
    });
  }
  app.synth();
}

const wanted = process.env[IMAGES_VARIABLE]?.split(",");
main(APP_IMAGES.filter((image) => wanted?.includes(taskNameOf(image))));
