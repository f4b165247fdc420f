/** The step that checks the data before the tasks change, with the manifests of a real launcher. */
import { readFileSync } from "node:fs";
import type { QueryAll } from "../../../../client/cluster/data-guard";
import { LauncherError } from "../../../../client/cluster/launcher/session";
import { withLaunchers } from "../../../../client/cluster/provisioners/deploy/connection";
import { checkManifest } from "../../../../client/cluster/provisioners/deploy/manifest";
import { pullState } from "../../../../client/cluster/provisioners/pull-state";
import { runKind } from "../../../../client/cluster/provisioners/terraform-run";
import { RECORD_KEY, recordText, type ServiceData } from "../../../../lib/contracts/data-losses";
import { sha256 } from "../../../../lib/contracts/hash";
import { TestHost } from "../../../launcher/support/test-host";

jest.mock("../../../../client/cluster/provisioners/deploy/connection");
jest.mock("../../../../client/cluster/provisioners/machines");
jest.mock("../../../../client/cluster/provisioners/mark-copy");
jest.mock("../../../../client/cluster/provisioners/pull-state");
jest.mock("../../../../client/cluster/provisioners/terraform-run");
jest.mock("node:fs", () => {
  const actual = jest.requireActual<typeof import("node:fs")>("node:fs");
  return { ...actual, readFileSync: jest.fn(actual.readFileSync) };
});

const owner = { id: "1", stack: "shop", project: "shop" };

const db = (folder: string): ServiceData => ({
  task: "db",
  mounts: [{ path: "/data", kind: "volume", volume: "data", folder }],
  imagePaths: [],
  otherPaths: [],
});

let master: TestHost;
beforeEach(() => (master = new TestHost()));

const ask: QueryAll = async (request, params) => [await master.on("master", request, params)];

/** Runs the step in a plain apply with an empty state. */
function apply(service: ServiceData, all = ask, copies?: object): Promise<void> {
  const [text, launchers] = [recordText([service], copies), { results: ask, all }];
  const resource = { terraform_data: { Data: { input: { [RECORD_KEY]: text } } } };
  jest.mocked(readFileSync).mockReturnValueOnce(JSON.stringify({ resource }));
  jest.mocked(runKind).mockReturnValue("plain");
  jest.mocked(pullState).mockClear().mockResolvedValue([]);
  jest.mocked(withLaunchers).mockImplementation(async (_, work) => void (await work({ launchers } as never)));
  const record = { name: "Data", hash: sha256(text) };
  return checkManifest({ access: {} as never, root: "/", stack: "shop", project: "shop", owner, record });
}

it("reads the state once, and gives the masters the manifest", async () => {
  await apply(db("old"));

  expect(pullState).toHaveBeenCalledTimes(1);
  expect(await ask("manifests", {})).toMatchObject([[{ owner, services: [db("old")] }]]);
});

it("gives them the policy on copies, and takes it back with the next deploy without one", async () => {
  const copies = { environments: ["staging"], clusters: [], jobs: [] };
  const stored = async () => (await ask("manifests", {})).flat().map((one) => one.copies);

  await apply(db("old"), ask, copies);
  expect(await stored()).toEqual([copies]);
  await apply(db("old"));
  expect(await stored()).toEqual([undefined]);
});

it("leaves the manifest as it is if it refuses the deploy", async () => {
  await apply(db("old"));

  await expect(apply(db("new"))).rejects.toThrow("/data");
  expect(await ask("manifests", {})).toMatchObject([[{ services: [db("old")] }]]);
});

it("lets an environment deploy while production's launcher is too old for manifests", async () => {
  const refuse = () => Promise.reject(new LauncherError("master", "bad-request", "unknown request"));

  await expect(apply(db("old"), refuse)).resolves.toBeUndefined();
});
