import fs, { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { App } from "cdktf";

import { MesosStack, StateLocation } from "../../lib/app/index";
import { readSettings } from "../../lib/app/settings/read-settings";

describe("warnings of the stack mesos", () => {
  let folder: string;
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-"))));
  afterEach(() => rmSync(folder, { recursive: true }));

  /** Warnings at synth, where the last deploy recorded these settings. */
  function warnings(recorded: object, context: Record<string, unknown> = {}): string[] {
    const instances = [{ attributes: { output: { value: recorded, type: "object" } } }];
    const record = { mode: "managed", type: "terraform_data", name: "Settings", instances };
    return warningsFor({ resources: [record] }, context);
  }

  /** Warnings at synth with this local state. */
  function warningsFor(content: object, context: Record<string, unknown> = {}): string[] {
    writeFileSync(join(folder, "terraform.mesos.tfstate"), JSON.stringify(content));
    const app = new App({ outdir: folder });
    const state = StateLocation.from(folder, undefined);
    const { node } = new MesosStack(app, "mesos", readSettings({}, context), state);
    return node.metadata.filter(({ type }) => type === "@cdktf/warn").map(({ data }) => data as string);
  }

  it("show the line for a deployed setting that was forgotten", () => {
    expect(warnings({ masterCount: 3, agentCount: 3 })).toEqual([
      "masterCount is not set, and its default 1 differs from the deployed value 3, so a deploy will be refused. " +
        'To keep that, add this line to "context" in cdktf.json:\n\n  "masterCount": 3',
    ]);
  });

  it("do not show a setting that is given, or was deployed with its default", () => {
    expect(warnings({ masterCount: 1, agentCount: 5 }, { agentCount: 4 })).toEqual([]);
  });

  it.each([
    { existingVpc: "vpc-1" },
    { flowLogDays: "none, because the key network in cdktf.json names vpc-1" },
  ])("name a forgotten network, and no other setting, after %j", (recorded) => {
    expect(warnings(recorded)).toEqual([
      expect.stringContaining("network is not set, but the cluster is in the existing VPC vpc-1,"),
    ]);
  });

  it("need no record of the settings, and read the state once", () => {
    const read = jest.spyOn(fs, "readFileSync");
    const cluster = { value: { name: "sock-shop", masters: [1], agents: [1, 2, 3, 4] } };

    expect(warningsFor({ outputs: { cluster } })).toEqual([
      expect.stringContaining("agentCount is not set, and its default 3 differs from the deployed value 4"),
    ]);
    expect(read.mock.calls.filter(([file]) => String(file).endsWith("mesos.tfstate"))).toHaveLength(1);
    read.mockRestore();
  });
});
