import { program } from "commander";
import { commandAdvice } from "../../../client/cluster/command-advice";
import { projectEnvironments } from "../../../client/stacks/stack-files";

jest.mock("../../../client/stacks/stack-files");

afterEach(() => {
  for (const name of Object.keys(program.opts())) program.setOptionValue(name, undefined);
});

it.each([
  [undefined, {}, ""],
  ["production", {}, ""],
  ["staging", {}, " --stack staging"],
  [
    "production",
    { stack: "base", cluster: "one", key: "my key" },
    " --stack base --cluster one --key 'my key'",
  ],
])("a command for the environment %s and the options %j ends with %j", (chosen, options, end) => {
  jest.mocked(projectEnvironments).mockReturnValue((chosen && { chosen }) as never);
  for (const [name, value] of Object.entries(options)) program.setOptionValue(name, value);

  expect(commandAdvice("volumes")).toBe(`npx cdktf-mesos volumes${end}`);
});
