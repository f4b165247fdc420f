import { command } from "../../../cli/commands/logs";
import { storedLines } from "../../../cli/commands/logs/stored-lines";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { warn } from "../../../client/terminal/print";
import { answerRequests } from "../../support/fake-launcher";

jest.mock("../../../cli/commands/logs/stored-lines", () => ({
  storedLines: jest.fn(),
  lastOfEach: () => [],
}));
jest.mock("../../../client/cluster/chosen-cluster");
jest.mock("../../../client/cluster/jobs", () => ({ jobNames: async () => [] }));
jest.mock("../../../client/cluster/launcher/sessions");
jest.mock("../../../client/terminal/print");

it("logs --since says why a service whose output is dropped has written nothing", async () => {
  jest.mocked(cluster).mockResolvedValue({ masters: ["master"] } as unknown as DeployedCluster);
  jest.mocked(storedLines).mockResolvedValue([]);
  const declarations = [{ name: "web", spec: { container: { dropsOutput: true } } }, { name: "db" }];
  const status = declarations.map(({ name }) => ({ service: name }));
  answerRequests((request) => ({ status, declarations })[request as string]);

  await command.parseAsync(["--since", "1h"], { from: "user" });

  expect(jest.mocked(warn).mock.calls.flat()).toEqual([
    expect.stringMatching(/^db, web wrote nothing/),
    expect.stringMatching(/^web: its output is dropped, because .* driver: none/),
  ]);
});
