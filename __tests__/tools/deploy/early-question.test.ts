import * as fs from "node:fs";
import { join } from "node:path";
import { MesosTask } from "../../../lib/mesos/workloads/mesos-task";
import { ownOutputs } from "../../../tools/cluster-client/outputs/cluster-outputs";
import { StackPlanner } from "../../../tools/deploy/plan-stack";
import type { Session } from "../../../tools/deploy/session";
import { askCluster } from "../../../tools/deploy/summary/masters";
import { outputsInLocalState } from "../../../tools/stacks/local-state";
import type { StackRunner } from "../../../tools/terraform/stack-runner";
import { importedCluster } from "../../support/stacks";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { synthesized } from "./summary/plans";

jest.mock("../../../tools/deploy/early-login", () => ({ canLogInEarly: () => true }));
jest.mock("../../../tools/deploy/summary/masters");
jest.mock("../../../tools/stacks/local-state");

const { directory: project, remove } = temporaryDirectory();
afterAll(remove);

it("a deploy asks the masters while it plans, and again only after an apply or about other machines", async () => {
  const template = synthesized(
    (stack) =>
      new MesosTask(stack, "Web", { cluster: importedCluster(stack), taskName: "web", image: "a:1" }),
  );
  const planned = { name: "test", folder: join(project, "cdktf.out/stacks/test"), template, lines: [] };
  fs.mkdirSync(planned.folder, { recursive: true });
  fs.writeFileSync(join(planned.folder, "cdk.tf.json"), JSON.stringify(template));
  jest.mocked(outputsInLocalState).mockReturnValue(template.output);
  const ask = jest.mocked(askCluster).mockResolvedValue(new Map());
  const session = { project, all: [planned], stop: new AbortController() } as unknown as Session;
  const planner = new StackPlanner(session, { stacks: [], services: new Map() }, {});
  const runner = { ...planned, plan: async () => planned } as unknown as StackRunner;

  const planning = planner.first(runner);
  expect(ask).toHaveBeenCalledTimes(1);
  await planner.completed(runner, await planning);
  expect(ask).toHaveBeenCalledTimes(1);

  planner.moves.changed();
  await planner.completed(runner, planned);
  expect(ask).toHaveBeenCalledTimes(2);

  for (const output of ownOutputs(template.output ?? {})) {
    const masters = output.masters.map((one) => ({ ...one, instance_id: "successor" }));
    await planner.moves.askOnce({ ...output, masters }, planned.folder);
  }
  expect(ask).toHaveBeenCalledTimes(3);
});
