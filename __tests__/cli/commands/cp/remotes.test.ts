import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import { endsOf } from "../../../../cli/commands/cp/places";
import { remotesOf } from "../../../../cli/commands/cp/remotes";
import { answerRequests } from "../../../support/fake-launcher";

jest.mock("../../../../client/cluster/launcher/sessions");
jest.mock("../../../../client/terminal/print");
jest.mock("../../../../cli/deploy/summary/masters", () => ({ declarationsOn: () => undefined }));

const CLUSTER = {
  masters: ["m1"],
  volumes: [{ name: "notes-data", host: "a1", folder: "/v" }],
} as unknown as DeployedCluster;
const MOUNT = { name: "notes-data", path: "/data", subPath: "volumes/rows" };
const REPLICA = { task: "db-1-20260101000000", service: "db", mesos: [], volumes: [MOUNT] };

const remotes = (source: string, target = ".", volume = false) =>
  remotesOf(CLUSTER, endsOf(source, target), { volume });
const inFolder = (subPath: string) => [{ host: "a1", place: { folder: "/v", mount: { subPath } } }];

function failAt(words: string): void {
  answerRequests((request, params) => {
    if (`${request} ${Object.keys(params)}`.includes(words)) throw new Error("no answer");
    return [REPLICA];
  });
}

it("cp finds volumes by all their names without Mesos", async () => {
  failAt("mustAnswer");

  expect(await remotes("notes-data:/")).toMatchObject(inFolder(""));
  expect(await remotes("rows:/")).toMatchObject(inFolder("volumes/rows"));
  expect(await remotes("db:/data")).toMatchObject(inFolder("volumes/rows"));
  await expect(remotes("db:/tmp")).rejects.toThrow('"/tmp" is in no volume of db-1, and no answer');
});

it("cp reads a volume without any master, and writes to it with --volume", async () => {
  failAt("status");

  expect(await remotes("notes-data:/")).toMatchObject(inFolder(""));
  expect(await remotes("a", "notes-data:/", true)).toMatchObject(inFolder(""));
  await expect(remotes("a", "notes-data:/")).rejects.toThrow("with --volume");
  await expect(remotes("db:/data")).rejects.toThrow("need no master: notes-data");
});
