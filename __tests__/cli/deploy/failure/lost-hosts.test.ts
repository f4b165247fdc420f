import { lossAdvice, withLosses } from "../../../../cli/deploy/failure/lost-hosts";
import { onEach } from "../../../../client/cluster/ssh/run";
import { TerraformFailure } from "../../../../client/terraform/run-terraform";
import { VOLUMES_OUTPUT } from "../../../../lib/contracts/terraform-names";

jest.mock("../../../../client/cluster/ssh/run");
jest.mock("../../../../client/cluster/ssh/key-agent", () => ({ withKeyAgents: (one: unknown) => one }));
jest.mock("../../../../cli/deploy/summary/hosts", () => ({
  hostsOf: () => [{ cluster: "demo", name: "master-1" }],
}));

const FAILURE = new TerraformFailure("mesos", "apply", { code: 1, output: [], errors: [] });
const NODE = 'CLUSTER_NAME="demo"\n';

/** The error after a failed apply, if the only host prints this for each question. */
function errorIf(stdout: string): Promise<Error> {
  const machines = [{ host: "192.0.2.1" }];
  const cluster = { name: "demo", key_file: "key", masters: machines, agents: machines, urls: [] };
  const outputs = {
    mesos_cluster_Mesos_0123abcd: { after: cluster },
    [`${VOLUMES_OUTPUT}demo`]: { after: { db: { host: "192.0.2.1", agent: "nas" } } },
  };
  jest.mocked(onEach).mockResolvedValue([{ host: "192.0.2.1", status: 0, stdout, stderr: "" }]);
  const planned = { name: "mesos", folder: __dirname, template: {}, plan: { output_changes: outputs } };
  return withLosses(FAILURE, planned as never, new AbortController().signal);
}

test("a failure stays as it is if nothing is lost", async () => {
  expect(await errorIf(`${NODE}db ok 1 1 none 0`)).toBe(FAILURE);
});

test("a volume that its agent reports as lost adds recover to the next commands", async () => {
  const error = await errorIf(`${NODE}db no-data 0 0 none 0`);

  expect(lossAdvice(error as TerraformFailure, [], "recover")).toMatchObject([{ next: ["recover"] }]);
});

test("a blank host is the only cause", async () => {
  expect((await errorIf("")).message).toMatch(/missing on master-1\n[^]* recover$/);
});
