import { deleteData } from "../../../../cli/commands/volumes/query-cluster";
import type { Evaluated } from "../../../../cli/commands/volumes/evaluate-use";
import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import { onHost } from "../../../../client/cluster/ssh/run";
import { answerRequests } from "../../../support/fake-launcher";

jest.mock("../../../../client/cluster/launcher/sessions");
jest.mock("../../../../client/cluster/ssh/run");
jest.mock("../../../../client/stacks/stack-files", () => ({ readProject: () => new Map() }));
jest.mock("../../../../cli/commands/cp/program", () => ({ agentProgramFile: () => __filename }));
jest.mock("../../../../client/cluster/volumes/volume-lock", () => ({
  withVolumeLock: (_cluster: unknown, _volume: unknown, _operation: unknown, work: () => unknown) => work(),
}));

const [name, path] = ["blog/old\u001b[2J", "/volumes/blog/data/old\u001b[2J"];

it.each([
  ["the masters", path],
  ["the agent", "/volumes/blog/data/new"],
])("names a folder as plain text when its deletion is refused by %s", async (_, mounted) => {
  const cluster = { name: "home", masters: ["m1"], agents: ["a1"] } as unknown as DeployedCluster;
  const data = { name, path, kind: "folder", home: "/volumes/blog", host: "a1" } as Evaluated;
  answerRequests(() => ({ uses: [{ name: "db", purpose: "mount", path: mounted }], damaged: [] }));
  jest.mocked(onHost).mockResolvedValue({ host: "a1", status: 1, stdout: "", stderr: `${name} has changed` });

  await expect(deleteData(cluster, data, [data])).rejects.toThrow(/^blog\/old \w/);
});
