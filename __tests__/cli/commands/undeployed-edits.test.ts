import { CLUSTER_TAG } from "../../../lib/contracts/aws-tags";
import { synthesizedProject } from "../../../client/cluster/chosen-cluster";
import { command } from "../../../cli/commands/replace";
import { MachineStack } from "../../../cli/deploy/machines/machine-stack";
import { StackRunner } from "../../../client/terraform/stack-runner";

jest.mock("../../../client/cluster/chosen-cluster", () => ({
  owningMachines: (project: object) => project,
  synthesizedProject: jest.fn(),
}));
jest.mock("../../../cli/deploy/machines/machine-stack");
jest.mock("../../../client/cluster/volumes/carry-folders");
jest.mock("../../../client/terminal/print");
jest.mock("../../../client/terraform/stack-runner");

// The stacks are as diff or a declined deploy leaves them: they have the edits, so a synth changes nothing.
test.each([
  [[], undefined],
  [["--with-edits"], true],
])("replace %j takes only its option as consent to undeployed edits", async (options, withEdits) => {
  const plan = jest.spyOn(MachineStack, "plan").mockRejectedValue(new Error("planned"));
  const cluster = () => Promise.resolve({ name: "shop" });
  const agent = { tags: { [CLUSTER_TAG]: "shop", Name: "shop-agent-1" } };
  jest
    .mocked(StackRunner)
    .open.mockReturnValue({ template: { resource: { aws_instance: { agent } } } } as never);
  jest.mocked(synthesizedProject).mockReturnValue({ folder: ".", stack: "shop", cluster } as never);

  await expect(command.parseAsync(["agent-1", ...options], { from: "user" })).rejects.toThrow("planned");

  expect(plan.mock.lastCall?.[2]).toEqual({ withEdits });
});
