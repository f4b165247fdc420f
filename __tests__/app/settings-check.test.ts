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

  it("name a forgotten network, and no other setting", () => {
    expect(warnings({ existingVpc: "vpc-1" })).toEqual([
      expect.stringContaining("network is not set, but the cluster is in the existing VPC vpc-1,"),
    ]);
  });

  it("name a forgotten key that keeps data", () => {
    expect(warnings({ kept_monitoring: "true", kept_agentGroups: "none" })).toEqual([
      expect.stringMatching(/^a deploy will be refused: monitoring is not set, [^]*"monitoring": true$/),
    ]);
  });

  it("need no record of the settings, and read the state once", () => {
    const read = jest.spyOn(fs, "readFileSync");

    expect(warningsFor({ resources: [] })).toEqual([]);
    expect(read.mock.calls.filter(([file]) => String(file).endsWith("mesos.tfstate"))).toHaveLength(1);
    read.mockRestore();
  });
});
