import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TerraformStack, Testing } from "cdktf";

import { changedSecret } from "../../lib/machine/setup/changed-secret";
import { clusterSecret } from "../../lib/machine/setup/machine-secrets";
import { sha256 } from "../../lib/contracts/hash";
import { TerraformData } from "../../lib/private/terraform-data";
import { saveNewSecret } from "../../cli/commands/change-passwords/secrets-file";
import { describeTerraform } from "../support/terraform";
import { SECRETS_FILE } from "../../cli/new-project/secrets";

describeTerraform("a secret of change-passwords", () => {
  let folder: string;
  const read = (file: string) => fs.readFileSync(join(folder, file), "utf8");
  const saved = () => read(SECRETS_FILE).match(/\w{64}/g) as string[];
  const WITHOUT = ["-var=mesos_cluster_secrets=", "-var=mesos_cluster_checksums="];

  function apply(...args: string[]) {
    return spawnSync("terraform", ["apply", "-auto-approve", "-no-color", ...args], {
      cwd: folder,
      encoding: "utf8",
      env: { ...process.env, CHECKPOINT_DISABLE: "1" },
    });
  }

  /** The secret that a new machine gets. */
  function sent(...args: string[]): string {
    expect(apply("-replace=terraform_data.Join", ...args)).toMatchObject({ status: 0 });
    return read("sent");
  }

  beforeAll(() => {
    folder = fs.mkdtempSync(join(tmpdir(), "changed-secret-"));
    const stack = new TerraformStack(Testing.app(), "demo");
    const changed = changedSecret(new TerraformData(stack, "Record", {}), "demo", () => '""');
    const environment = { SECRET: clusterSecret({ clusterName: "demo", keyText: "key", changed }) };
    new TerraformData(stack, "Join", {
      provisioners: [{ type: "local-exec", command: 'printf %s "$SECRET" >sent', environment }],
    });
    fs.writeFileSync(join(folder, "main.tf.json"), Testing.synth(stack));
  });
  afterAll(() => fs.rmSync(folder, { recursive: true }));

  it("changes no live cluster while it is only saved", () => {
    const before = sent();
    saveNewSecret(folder, "demo");

    expect(before.startsWith(sha256("keydemo"))).toBe(true);
    expect(sent()).toBe(before);
  });

  it("counts once the record is replaced, and stays out of the state", () => {
    saveNewSecret(folder, "demo");
    saveNewSecret(folder, "other-demo");

    expect(sent("-replace=terraform_data.Record")).toBe(saved()[1]);
    expect(read("terraform.tfstate")).not.toContain(saved()[1]);
  });

  it("is asked for on a computer that has none, or an earlier one", () => {
    for (const args of [WITHOUT, [`-var=mesos_cluster_secrets=${saved()[0]}`]]) {
      const { status, stdout, stderr } = apply(...args);

      expect(status).toBe(1);
      expect(stderr).toContain("The passwords of the cluster demo were changed");
      expect(stdout + stderr).not.toContain(saved()[0]);
    }
  });

  it("can be replaced after it was lost", () => {
    fs.rmSync(join(folder, SECRETS_FILE));
    saveNewSecret(folder, "demo");

    expect(sent("-replace=terraform_data.Record")).toBe(saved()[0]);
  });

  it("is not needed for a destroy, and keeps the old passwords from a cluster that is created again", () => {
    expect(apply("-destroy", ...WITHOUT)).toMatchObject({ status: 0 });
    expect(sent()).toBe(saved()[0]);
  });
});
