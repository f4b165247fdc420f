import { program } from "commander";
import { commandAdvice, withEnvironment } from "../../../client/cluster/command-advice";
import { projectEnvironments } from "../../../client/stacks/stack-files";

jest.mock("../../../client/stacks/stack-files");

const VOLUMES = "npx cdktf-mesos volumes";

afterEach(() => {
  for (const name of Object.keys(program.opts())) program.setOptionValue(name, undefined);
});

it.each([
  [undefined, {}, VOLUMES],
  ["production", {}, VOLUMES],
  ["staging", {}, `CDKTF_MESOS_ENVIRONMENT=staging ${VOLUMES}`],
  ["staging", { stack: "staging" }, `CDKTF_MESOS_ENVIRONMENT=staging ${VOLUMES}`],
  [
    "production",
    { stack: "base", cluster: "one", key: "my key" },
    `${VOLUMES} --stack base --cluster one --key 'my key'`,
  ],
])(
  "a command for the environment %s and the options %j is %j, and needs no hint",
  (chosen, options, command) => {
    jest.mocked(projectEnvironments).mockReturnValue((chosen && { chosen }) as never);
    for (const [name, value] of Object.entries(options)) program.setOptionValue(name, value);

    expect(commandAdvice("volumes")).toBe(command);
    expect(withEnvironment(command)).toBe(command);
  },
);
