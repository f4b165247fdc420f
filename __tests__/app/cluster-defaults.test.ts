import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { App, TerraformStack } from "cdktf";
import { DefaultsVersion } from "../../lib";
import { readSettings } from "../../lib/app/settings/read-settings";
import { StateLocation } from "../../lib/app/index";
import { clusterDefaults, withShopDefaults } from "../../lib/app/live-cluster-rules/cluster-defaults";
import { recordSettings } from "../../lib/app/live-cluster-rules/settings-check";
import { NEWEST_DEFAULTS } from "../../lib/mesos/workloads/task-properties/defaults-version";

const MACHINE = { mode: "managed", type: "aws_instance", name: "master" };

/** A state with a machine and the record of these settings. */
function deployed(settings: object): string {
  const instances = [{ attributes: { output: { value: settings, type: "object" } } }];
  const record = { mode: "managed", type: "terraform_data", name: "Settings", instances };
  return JSON.stringify({ version: 4, resources: [MACHINE, record] });
}

const OF_FIRST_RELEASE = JSON.stringify({ version: 4, resources: [MACHINE] });
const OF_5F41F44 = deployed({ clusterName: "sock-shop", agentCount: 3 });
const DESTROYED = JSON.stringify({ version: 4, resources: [] });
const REFUSED = JSON.stringify({ version: 4, resources: [{ ...MACHINE, mode: "data" }] });
const LOCAL = "terraform.mesos.tfstate";
const IN_WORKSPACE = "cdktf.out/stacks/mesos/terraform.tfstate.d/staging/terraform.tfstate";
const MESOS_SELECTED = { "cdktf.out/stacks/mesos/.terraform/environment": "staging" };
const SHOP_SELECTED = { "cdktf.out/stacks/sock-shop/.terraform/environment": "staging" };
const BOTH_SELECTED = { ...MESOS_SELECTED, ...SHOP_SELECTED };
const S3 = { backend: "s3", bucket: "states", region: "eu-west-1" };
const { V1, V2 } = DefaultsVersion;

describe("version of the task defaults", () => {
  let folder: string;
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-"))));
  afterEach(() => rmSync(folder, { recursive: true }));

  /** The versions of `mesos` and `sock-shop` in a project with these files. */
  function versions(files: Record<string, string>, stateContext?: object, context = {}): DefaultsVersion[] {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    const app = new App({ outdir: join(folder, "cdktf.out") });
    const state = StateLocation.from(folder, stateContext);
    return ["mesos", "sock-shop"].map((id) =>
      clusterDefaults(new TerraformStack(app, id), readSettings({}, context), state, "mesos"),
    );
  }

  it.each([
    ["a new clone", {}, NEWEST_DEFAULTS],
    ["a cluster that was destroyed", { [LOCAL]: DESTROYED }, NEWEST_DEFAULTS],
    ["a first deploy that was refused", { [LOCAL]: REFUSED }, NEWEST_DEFAULTS],
    ["a state that was moved away", { [LOCAL]: "" }, NEWEST_DEFAULTS],
    ["a second deploy", { [LOCAL]: deployed({ defaultsVersion: V2 }) }, V2],
    ["a cluster of release 0.1.0", { [LOCAL]: OF_FIRST_RELEASE }, V1],
    ["a cluster of commit 5f41f44", { [LOCAL]: OF_5F41F44 }, V1],
    ["a state that only Terraform can read", { [LOCAL]: '{"encrypted_data":"…"}' }, V1],
  ])("is chosen correctly for %s", (_, files, version) => {
    expect(versions(files)).toEqual([version, version]);
  });

  it.each([
    ["a new cluster", BOTH_SELECTED, [NEWEST_DEFAULTS, NEWEST_DEFAULTS]],
    // so that `sock-shop` has the right one, whichever of the two clusters it finds when Terraform runs
    ["a new cluster beside an old one", { ...BOTH_SELECTED, [LOCAL]: OF_5F41F44 }, [V1, V1]],
    [
      "a live cluster beside an old one",
      { ...BOTH_SELECTED, [LOCAL]: OF_5F41F44, [IN_WORKSPACE]: deployed({ defaultsVersion: V2 }) },
      [V2, V2],
    ],
    [
      "services alone, on the cluster in the workspace default",
      { ...SHOP_SELECTED, [LOCAL]: OF_5F41F44 },
      [V1, V1],
    ],
    [
      "a cluster alone, beside an old one with the services",
      { ...MESOS_SELECTED, [LOCAL]: OF_5F41F44, [IN_WORKSPACE]: deployed({ defaultsVersion: V2 }) },
      [V2, V1],
    ],
  ])("is chosen correctly for %s, in a workspace", (_, files, expected) => {
    expect(versions(files)).toEqual(expected);
  });

  it("is 1 if a synth cannot read the state, unless it is set", () => {
    const elsewhere = { "cdktf.out/stacks/mesos/.terraform/terraform.tfstate": '{"backend":{"type":"s3"}}' };

    expect(versions({}, S3)).toEqual([V1, V1]);
    expect(versions(elsewhere)).toEqual([V1, V1]);
    expect(versions({}, S3, { defaultsVersion: V2 })).toEqual([V2, V2]);
  });

  it("is the one that is set, also on a live cluster", () => {
    expect(versions({ [LOCAL]: OF_5F41F44 }, undefined, { defaultsVersion: V2 })).toEqual([V2, V2]);
  });
});

it.each([
  ["shopVolumes", DefaultsVersion.V3, V2],
  ["shopRoutes", DefaultsVersion.V4, DefaultsVersion.V3],
])("%s is recorded for version %d, and version %d must then set it", (name, first, lower) => {
  const record = (version: DefaultsVersion, context = {}) => {
    const settings = withShopDefaults(readSettings({}, context), version);
    return JSON.stringify(recordSettings(new TerraformStack(new App(), "mesos"), settings, {}).toTerraform());
  };

  expect(record(first)).toContain(`"${name}":true`);
  expect(record(first)).not.toContain(`${name} is not set`);
  expect(record(lower)).toContain(`${name} is not set`);
  expect(record(lower, { [name]: false })).not.toContain(`${name} is not set`);
});
