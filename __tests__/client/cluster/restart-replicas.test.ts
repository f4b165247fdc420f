import { declaredReplicas, replicasOf } from "../../../client/cluster/replicas";
import { restartReplicas } from "../../../client/cluster/restart-replicas";
import { becomesHealthy, startService } from "../../../client/cluster/service-control";
import { answerRequests } from "../../support/fake-launcher";

jest.mock("../../../client/cluster/launcher/sessions");
jest.mock("../../../client/cluster/replicas", () => ({
  ...jest.requireActual<object>("../../../client/cluster/replicas"),
  declaredReplicas: jest.fn(),
  replicasOf: jest.fn(),
}));
jest.mock("../../../client/cluster/service-control");
jest.mock("../../../client/terminal/print");

it.each([
  ["runs", { unit: "active", mesos: [{ framework: "F" }] }, 1],
  ["has completed", { unit: "inactive", completed: "F" }, 1],
  ["was stopped", { unit: "inactive" }, 0],
  ["has failed for good", { unit: "failed" }, 0],
])("a replica that %s starts once", async (_, state, ends) => {
  jest.resetAllMocks();
  for (const status of [declaredReplicas, replicasOf]) jest.mocked(status).mockResolvedValue([]);
  const requests: string[] = [];
  answerRequests((request) => requests.push(request));
  jest.mocked(becomesHealthy).mockResolvedValue(true);
  const tasks = [{ task: "step-1-20260101000000", service: "step", mesos: [], ...state }] as never;

  await restartReplicas({ masters: ["m"] } as never, "step", tasks, tasks);

  expect(jest.mocked(startService).mock.calls).toEqual([[expect.anything(), "step", true]]);
  expect(requests).toEqual(Array(ends).fill("restart-replica"));
});
