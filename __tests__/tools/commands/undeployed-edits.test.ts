import { CLUSTER_TAG } from "../../../lib/contracts/aws-tags";
import { synthesizedProject } from "../../../tools/cluster-client/chosen-cluster";
import { command } from "../../../tools/commands/replace";
import { MachineStack } from "../../../tools/deploy/machines/machine-stack";
import { readStack } from "../../../tools/stacks/stack-files";

jest.mock("../../../tools/cluster-client/chosen-cluster", () => ({
  owningMachines: (project: object) => project,
  synthesizedProject: jest.fn(),
}));
jest.mock("../../../tools/deploy/machines/machine-stack");
jest.mock("../../../tools/cluster-client/volumes/carry-folders");
jest.mock("../../../tools/stacks/stack-files", () => ({
  ...jest.requireActual<object>("../../../tools/stacks/stack-files"),
  readStack: jest.fn(),
}));
jest.mock("../../../tools/terminal/print");
jest.mock("../../../tools/terraform/stack-runner");

// The stacks are as diff or a declined deploy leaves them: they have the edits, so a synth changes nothing.
test.each([
  [[], undefined],
  [["--with-edits"], true],
])("replace %j takes only its option as consent to undeployed edits", async (options, withEdits) => {
  const plan = jest.spyOn(MachineStack, "plan").mockRejectedValue(new Error("planned"));
  const cluster = () => Promise.resolve({ name: "shop" });
  const agent = { tags: { [CLUSTER_TAG]: "shop", Name: "shop-agent-1" } };
  jest.mocked(readStack).mockReturnValue({ resource: { aws_instance: { agent } } });
  jest.mocked(synthesizedProject).mockReturnValue({ folder: ".", stack: "shop", cluster } as never);

  await expect(command.parseAsync(["agent-1", ...options], { from: "user" })).rejects.toThrow("planned");

  expect(plan.mock.lastCall?.[2]).toEqual({ withEdits });
});
