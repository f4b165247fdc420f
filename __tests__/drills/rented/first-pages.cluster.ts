import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { readmeProgram } from "../../../development/package/project";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { describeStory, lab, type Steps } from "../harness";
import { placeOrder } from "../hosts/monitoring-page";
import { LabCluster } from "../lab-cluster";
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
  title: "cdktf deploy runs the guide's shop, which takes an order",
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
async function guideWithCdktf({ lab: machines, startProject }: LabPlace): Promise<Steps> {
  const project = await startProject();
  return {
    "cdktf deploy runs the shop, which takes an order on every agent": async () => {
      await cdktf(project, ["deploy", ...BOTH_STACKS]);
      const { agents } = new LabCluster(machines);
      requireText("the number of agents", `${agents.length}`, "3");
      for (const agent of agents) await within(60, "an order", () => placeOrder(agent));
    },
    "cdktf destroy removes it": () => cdktf(project, ["destroy", ...BOTH_STACKS, SKIP_SYNTH]),
  };
}
