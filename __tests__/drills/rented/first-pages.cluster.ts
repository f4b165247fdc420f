import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readmeProgram } from "../../../development/package/project";
import { cacheDirectory } from "../../../simulation/lab/cache";
import { openRoutes } from "../../../simulation/lab/open-routes";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import { writeBuilderSettings } from "../applications/images/build-images";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { describeStory, lab, type RunOptions, type Steps } from "../harness";
import { placeOrder } from "../hosts/monitoring-page";
import { LabCluster, runScript } from "../lab-cluster";
import { writeImageFolder } from "../one-server/server-stack";
import { requireText } from "../require-text";
import { sockShop } from "../sock-shop-command";

const OPTIONS = ["--auto-approve", "--skip-provider-lock"];

describeStory({
  name: "rented-readme",
  title: "cdktf deploy runs the README's program",
  machines: lab(),
  start: readmeWithCdktf,
});

describeStory({
  name: "rented-guide",
  title: "cdktf deploy runs the guide's shop, which takes an order and passes the load test",
  machines: lab(),
  start: guideWithCdktf,
});

/** Deploys the README's first program, unedited, to machines as on AWS. */
async function readmeWithCdktf({ lab: machines, standIns, startProject }: LabPlace): Promise<Steps> {
  const project = await startProject({ context: { "cdktf-mesos:labArtifacts": standIns.routes } });
  writeFileSync(join(project.project, "main.ts"), readmeProgram());
  return {
    "cdktf deploy runs the task, which is protected": async () => {
      await cdktf(project, ["deploy", ...OPTIONS]);
      const { state } = await within(60, "the task", () => new LabCluster(machines).taskOf("payment"));
      requireText("its state", state, "TASK_RUNNING");
      requireText("the status", await sockShop(project, ["status", "--json"]), /"protection":"enforce"/);
    },
    "a second deploy changes nothing": async () =>
      requireText("the output", await cdktf(project, ["deploy", ...OPTIONS, SKIP_SYNTH]), /No changes/),
    "cdktf destroy removes it": () => cdktf(project, ["destroy", ...OPTIONS, SKIP_SYNTH]),
  };
}

/** Deploys the demo shop with its defaults, to machines as on AWS. */
async function guideWithCdktf(
  { lab: machines, startProject }: LabPlace,
  { print }: RunOptions,
): Promise<Steps> {
  const storage = writeBuilderSettings(join(cacheDirectory(process.env), "builder"));
  const env = { ...process.env, CDKTF_MESOS_BUILDER: "buildah", CONTAINERS_STORAGE_CONF: storage };
  const project = await startProject({ folderImages: { build: true, print, env } });
  return {
    "cdktf deploy runs the shop, which takes an order on every agent": async () => {
      await cdktf(project, ["deploy", ...BOTH_STACKS]);
      const { agents } = new LabCluster(machines);
      requireText("the number of agents", `${agents.length}`, "3");
      for (const agent of agents) await within(60, "an order", () => placeOrder(agent));
    },
    "the guide's load test passes": async () => {
      const routes = await openRoutes(machines);
      const load = ["--clients", "5", "--rate", "20", "--duration", "15"];
      await sockShop(project, ["load-test", routes.url, ...load], { print }).finally(() => routes.close());
    },
    "an image from a folder reaches two agents over TLS": async () => {
      await addFolderTask(project.project);
      await cdktf(project, ["deploy", ...BOTH_STACKS]);
      const replicas = (await new LabCluster(machines).tasks()).filter(({ name }) => name === "hello");
      expect(new Set(replicas.map(({ machine }) => machine)).size).toBe(2);
      for (const { machine } of replicas)
        requireText(
          "its settings",
          await runScript(machine, "cat /etc/cdktf-mesos/secrets/tls.env"),
          /SSL_ENABLED/,
        );
    },
    "cdktf destroy removes it": () => cdktf(project, ["destroy", ...BOTH_STACKS, SKIP_SYNTH]),
  };
}

/** Gives the shop's cluster a service with two replicas, whose image its masters keep. */
async function addFolderTask(project: string): Promise<void> {
  await writeImageFolder(join(project, "hello"));
  const task = `const cluster = mesos.node.findChild("Cluster") as MesosCluster;
  new MesosTask(mesos, "Hello", {
    cluster, taskName: "hello", image: TaskImage.fromFolder("hello"), replicas: 2, spread: true, ports: [8080],
    cpus: 0.05, memoryMiB: 32, user: "0", command: ["/bin/busybox", "httpd", "-f", "-p", "8080", "-h", "/site"],
  });\n`;
  const main = readFileSync(join(project, "main.ts"), "utf8").replace("app.synth();", `${task}$&`);
  writeFileSync(
    join(project, "main.ts"),
    `${main}import { MesosCluster, MesosTask, TaskImage } from "./lib";\n`,
  );
}
