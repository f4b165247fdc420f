import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { findMachine } from "../../../client/cluster/nodes";
import { onEach } from "../../../client/cluster/ssh/run";

jest.mock("../../../client/cluster/ssh/run", () => ({ onEach: jest.fn() }));

it.each([
  ["no machine if there is only one", ["m"], ["10.0.0.2", "10.0.0.2"], "m", []],
  ["only the machine that the outputs name", ["a", "b"], ["10.0.0.1", "10.0.0.2", "10.0.0.3"], "a", ["a"]],
  [
    "the others if the address has moved",
    ["a", "b"],
    ["10.0.0.1", "10.0.0.2", "10.0.0.3"],
    "b",
    ["a", "m", "b"],
  ],
])("findMachine queries %s", async (_, agents, nodeAddresses, owner, expected) => {
  const asked: string[] = [];
  jest.mocked(onEach).mockImplementation(async (_, hosts) => {
    asked.push(...hosts);
    return hosts.map((host) => ({ host, status: 0, stdout: host === owner ? "10.0.0.2\n" : "", stderr: "" }));
  });
  const cluster = { masters: ["m"], agents, nodeAddresses } as unknown as DeployedCluster;

  expect([await findMachine(cluster, "10.0.0.2"), asked]).toEqual([owner, expected]);
});
