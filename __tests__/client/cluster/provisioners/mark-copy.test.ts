import * as fs from "node:fs";
import * as path from "node:path";
import { REFUSED } from "../../../../client/cluster/state-copy/keep-state";
import { StateNotes } from "../../../../client/cluster/state-copy/notes";
import { runKeepState } from "../../../../client/cluster/provisioners/run-keep-state";
import { markCopy } from "../../../../client/cluster/provisioners/mark-copy";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";

const { directory: mockFolder, remove } = temporaryDirectory();
afterAll(remove);

jest.mock("../../../../lib/contracts/state-copy-format", () => ({
  get STATE_COPY_FILE() {
    return `${mockFolder}/settings.json`;
  },
}));
jest.mock("../../../../client/cluster/provisioners/run-keep-state");
jest.mock("../../../../client/cluster/provisioners/machines", () => ({
  machinesOf: () => ({ machines: [{}], loadKeys: () => undefined }),
}));

const notes = new StateNotes(path.join(mockFolder, "terraform.tfstate"));

/** Marks the copy of a master whose `keep-state` exits with this code, and whose answer is lost. */
function markWith(status: number): Promise<void> {
  const settings = { stack: "mesos", clusters: ["home"], stateFile: notes.file };
  fs.writeFileSync(path.join(mockFolder, "settings.json"), JSON.stringify(settings));
  fs.writeFileSync(notes.lockFile, JSON.stringify({ ID: "token" }));
  jest.mocked(runKeepState).mockResolvedValue({ status } as never);
  return markCopy({ access: { machines: [] } } as never);
}

it("skips a master that does not answer", async () => {
  await expect(markWith(255)).resolves.toBeUndefined();
});

it("stops at a refusal whose reason is lost", async () => {
  await expect(markWith(REFUSED)).rejects.toThrow("a master of home has refused");
  expect(notes.textOf(".refused")).not.toBe("");
});
