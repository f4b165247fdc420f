import * as fs from "node:fs";
import { join } from "node:path";
import { MesosTask } from "../../../lib/workloads/mesos-task";
import { ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import { StackPlanner } from "../../../cli/deploy/plan-stack";
import type { Session } from "../../../cli/deploy/session";
import { queryCluster } from "../../../cli/deploy/summary/masters";
import { outputsInLocalState } from "../../../client/stacks/local-state";
import type { StackRunner } from "../../../client/terraform/stack-runner";
import { importedCluster } from "../../support/stacks";
import { temporaryDirectory } from "../../simulation/rehearsal/support";
import { synthesized } from "./summary/plans";

jest.mock("../../../cli/deploy/early-login", () => ({ canLogInEarly: () => true }));
jest.mock("../../../cli/deploy/summary/masters");
jest.mock("../../../client/stacks/local-state");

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
  const ask = jest.mocked(queryCluster).mockResolvedValue(new Map());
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
    await planner.moves.queryOnce({ ...output, masters }, planned.folder);
  }
  expect(ask).toHaveBeenCalledTimes(3);
});
