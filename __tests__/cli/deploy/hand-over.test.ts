/** The records of the only master must reach the new one, also if the replacement is interrupted. */
import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import { join } from "node:path";
import type { HandOver } from "../../../machines/protocol/hand-over-format";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { LauncherError } from "../../../client/cluster/launcher/session";
import { onHost } from "../../../client/cluster/ssh/run";
import { passSavedRecords, saveRecords } from "../../../cli/deploy/machines/hand-over";
import { print } from "../../../client/terminal/print";
import { answerRequests } from "../../support/fake-launcher";

jest.mock("../../../client/cluster/launcher/sessions");
jest.mock("../../../client/cluster/ssh/run");
jest.mock("../../../client/terminal/print");

const WEB: HandOver = { name: "web", hash: "h", service: { completions: {} } };

/** The records of the master; undefined if it does not answer. */
let records: HandOver[] | undefined;
let received: unknown[];
let home: string;

beforeEach(() => {
  [records, received, home] = [[WEB], [], mkdtempSync(join(os.tmpdir(), "hand-over-"))];
  jest.spyOn(os, "homedir").mockReturnValue(home);
  const run = { host: "a", status: 0, stdout: "", stderr: "" };
  jest.mocked(print).mockClear();
  answerRequests(
    (_request, _params, host) => records ?? Promise.reject(new LauncherError(host, "unreachable", "")),
  );
  jest.mocked(onHost).mockImplementation(async (_cluster, _host, _command, { input = "" } = {}) => {
    received.push(
      ...String(input)
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line.replace(/^\S+/, "")) as unknown),
    );
    return run;
  });
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(home, { recursive: true });
});

const clusterOn = (instance: string) =>
  ({ name: "one", masters: ["a"], instanceIds: new Map([["a", instance]]) }) as unknown as DeployedCluster;

it("gives them to the new master once, without the stops of the replacement itself", async () => {
  await saveRecords(clusterOn("old"), async () => void (records = [{ ...WEB, hash: "later", pausedAt: 5 }]));

  expect(await passSavedRecords(clusterOn("old"))).toEqual([]);
  expect(await passSavedRecords(clusterOn("new"))).toEqual(["web"]);
  expect(await passSavedRecords(clusterOn("new"))).toEqual([]);
  expect(received).toEqual([{ ...WEB, hash: "later" }]);
});

it("keeps the cause of an earlier stop, which the stop of the replacement overwrites", async () => {
  const stopped = { ...WEB, pausedAt: 1, stoppedFor: { kind: "restore" } } as const;
  records = [stopped];
  await saveRecords(clusterOn("old"), async () => {
    records = [{ ...WEB, pausedAt: 5, stoppedFor: { kind: "move" } }];
  });
  await passSavedRecords(clusterOn("new"));

  expect(received).toEqual([stopped]);
});

it.each([
  ["is gone", "old", undefined],
  ["is a new one without records", "second", []],
])("keeps them if the command is run again, and the master %s", async (_, instance, answer) => {
  await saveRecords(clusterOn("old"));
  records = answer;
  await saveRecords(clusterOn(instance));
  await passSavedRecords(clusterOn("new"));

  expect([received, jest.mocked(print).mock.calls]).toEqual([[WEB], []]);
});

it("keeps those that a new master has received, if it is replaced before it has a launcher", async () => {
  answerRequests((_request, _params, host) => Promise.reject(new LauncherError(host, "no-launcher", "")));
  const stdout = `${JSON.stringify(WEB)}\n`;
  jest.mocked(onHost).mockResolvedValueOnce({ host: "a", status: 0, stdout, stderr: "" });
  jest.mocked(onHost).mockResolvedValueOnce({ host: "a", status: 0, stdout, stderr: "" });
  await saveRecords(clusterOn("old"));
  await passSavedRecords(clusterOn("new"));

  expect(received).toEqual([WEB]);
});

it("does not trust those of a failed run after a day, and says that they are lost", async () => {
  await saveRecords(clusterOn("old"));
  jest.spyOn(Date, "now").mockReturnValue(Date.now() + 25 * 3600 * 1000);
  records = undefined;
  await saveRecords(clusterOn("old"));

  expect(await passSavedRecords(clusterOn("new"))).toEqual([]);
  expect(print).toHaveBeenCalledWith(expect.stringContaining("its records are lost"));
});
