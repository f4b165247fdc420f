import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { App, TerraformStack } from "cdktf";
import { HostCluster, MesosCluster } from "../../lib";
import { StateLocation } from "../../lib/app/state/state-location";
import { ImportedCluster } from "../../lib/cluster/imported/imported-cluster";
import { appStacks } from "../support/app";
import { configurationOf } from "../support/template";

const ABSENT = {
  cluster: {
    name: "",
    master_url: "",
    ssh_user: "",
    master_role_arn: "",
    masters: [{ host: "", instance_id: "" }],
  },
};
const BUCKET = { bucket: "states", region: "eu-west-1" };
const LOCAL_WORKSPACE =
  '${fileexists("../mesos/terraform.tfstate.d/${terraform.workspace}/terraform.tfstate") ? terraform.workspace : "default"}';

function stateOf(stateContext?: unknown) {
  const { mesos, sockShop } = appStacks({}, stateContext);
  const [mesosJson, sockShopJson] = [configurationOf(mesos), configurationOf(sockShop)];
  return {
    mesos: mesosJson.terraform.backend,
    sockShop: sockShopJson.terraform.backend,
    read: sockShopJson.data.terraform_remote_state.State,
  };
}

describe("StateLocation", () => {
  it("is beside main.ts unless the context names another place, wherever the project is", () => {
    expect(stateOf()).toEqual({
      mesos: { local: { path: "../../../terraform.mesos.tfstate" } },
      sockShop: { local: { path: "../../../terraform.sock-shop.tfstate" } },
      read: {
        backend: "local",
        config: {
          path: "../../../terraform.mesos.tfstate",
          workspace_dir: "../mesos/terraform.tfstate.d",
        },
        workspace: LOCAL_WORKSPACE,
        defaults: ABSENT,
      },
    });
  });

  it("is a bucket when the context names one", () => {
    const backend = { ...BUCKET, encrypt: true, use_lockfile: true };

    expect(stateOf({ backend: "s3", ...BUCKET, prefix: "team/demo" })).toEqual({
      mesos: { s3: { ...backend, key: "team/demo/mesos.tfstate" } },
      sockShop: { s3: { ...backend, key: "team/demo/sock-shop.tfstate" } },
      read: {
        backend: "s3",
        config: { ...BUCKET, key: "team/demo/mesos.tfstate" },
        workspace: expect.stringMatching(/ \? "default" : terraform\.workspace\}$/),
        defaults: ABSENT,
      },
    });
  });

  it.each([
    ["", "mesos.tfstate"],
    ["/", "mesos.tfstate"],
    ["demo/", "demo/mesos.tfstate"],
    ["/team/demo//", "team/demo/mesos.tfstate"],
  ])("accepts a prefix with or without slashes around it: %j", (prefix, key) => {
    expect(stateOf({ backend: "s3", ...BUCKET, prefix }).mesos.s3.key).toBe(key);
  });

  it("passes options on unchanged, also to the stack that reads the state", () => {
    const options = {
      profile: "states ${x}",
      kms_key_id: "alias/states",
      encrypt: false,
      use_lockfile: false,
      dynamodb_table: "locks",
      skip_s3_checksum: true,
      ec2_metadata_service_endpoint_mode: "IPv6",
      max_retries: 3,
      allowed_account_ids: ["123456789012"],
      endpoints: { s3: "https://s3.example.com" },
      assume_role: { role_arn: "arn:aws:iam::123456789012:role/states", tags: { CostCenter: "7" } },
    };
    const written = { ...options, profile: "states $${x}" };

    const { mesos, read } = stateOf({ backend: "s3", ...BUCKET, ...options });

    expect(mesos.s3).toEqual({ ...BUCKET, key: "mesos.tfstate", ...written });
    expect(read.config).toEqual({ ...BUCKET, key: "mesos.tfstate", ...written });
  });
});

describe("StateLocation, where Terraform has run", () => {
  let folder: string;
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-"))));
  afterEach(() => rmSync(folder, { recursive: true }));

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  const stack = (id = "mesos") => new TerraformStack(new App({ outdir: join(folder, "out") }), id);

  it("may be in a folder that does not exist yet", () => {
    const mesos = stack();
    StateLocation.from(join(folder, "states/new"), undefined).store(mesos);

    expect(configurationOf(mesos).terraform.backend).toEqual({
      local: { path: "../../../states/new/terraform.mesos.tfstate" },
    });
  });

  it("has the file of the workspace that is selected for the stack", () => {
    const file = (env = {}) => StateLocation.from(folder, undefined, env).selectedFile(stack());
    const fileIn = (workspace: string) =>
      join(folder, "out/stacks/mesos/terraform.tfstate.d", workspace, "terraform.tfstate");

    expect(file()).toBe(join(folder, "terraform.mesos.tfstate"));
    write("out/stacks/mesos/.terraform/environment", "staging");
    expect(file()).toBe(fileIn("staging"));
    expect(file({ TF_WORKSPACE: "test" })).toBe(fileIn("test"));
  });

  it("stops the synth of every stack while a state is only in errored.tfstate", () => {
    write("out/stacks/mesos/errored.tfstate", "{}");
    const place = relative(process.cwd(), join(folder, "out/stacks/mesos"));

    expect(() => StateLocation.from(folder, undefined).store(stack("sock-shop"))).toThrow(
      `terraform -chdir=${place} state push errored.tfstate && rm ${place}/errored.tfstate`,
    );
    // also in programs without the app, before their properties matter
    for (const Cluster of [MesosCluster, HostCluster, ImportedCluster])
      expect(() => new Cluster(stack("own"), "Cluster", {} as never)).toThrow(`rm ${place}/errored.tfstate`);
  });
});

describe("context.state", () => {
  it.each([
    [null, `context.state in cdktf.json must be {"backend": "s3", "bucket": …, "region": …}, got null`],
    [
      { backend: "gcs", bucket: "b", secret_key: "hidden" },
      `context.state in cdktf.json must be {"backend": "s3", "bucket": …, "region": …}, got {"backend":"gcs","bucket":"b"}`,
    ],
    [{ backend: "s3", bucket: "b" }, "context.state.region in cdktf.json must be given; Terraform needs it"],
    [
      { backend: "s3", bucket: "", region: "r" },
      "context.state.bucket in cdktf.json must be given; Terraform needs it",
    ],
    [{ backend: "s3", ...BUCKET, prefix: 1 }, "context.state.prefix in cdktf.json must be a string, got 1"],
    [
      { backend: "s3", ...BUCKET, prefix: "a//b" },
      `context.state.prefix in cdktf.json must have no empty folder names, got "a//b"`,
    ],
    [
      { backend: "s3", ...BUCKET, encrypt: "yes" },
      `context.state.encrypt in cdktf.json must be true or false, got "yes"`,
    ],
    [
      { backend: "s3", ...BUCKET, assume_role: "arn" },
      `context.state.assume_role in cdktf.json must be an object, got "arn"`,
    ],
    [
      { backend: "s3", ...BUCKET, endpoints: { s4: "x" } },
      `context.state.endpoints in cdktf.json must not have the option "s4"; use one of dynamodb, iam, s3, sso, sts`,
    ],
    [
      { backend: "s3", ...BUCKET, kmsKeyId: "k" },
      `context.state in cdktf.json must not have the option "kmsKeyId"; it is spelled kms_key_id`,
    ],
    [
      { backend: "s3", ...BUCKET, key: "k" },
      /context\.state in cdktf\.json must not have the option "key".*use prefix/,
    ],
  ])("refuses %j", (context, message) => {
    expect(() => StateLocation.from("/", context)).toThrow(message);
  });

  it("lists the valid options for an unknown one", () => {
    expect(() => StateLocation.from("/", { backend: "s3", ...BUCKET, toString: "x" })).toThrow(
      /^context\.state in cdktf\.json must not have the option "toString"; use one of bucket, region, prefix, acl, /,
    );
  });

  it.each([
    [{ access_key: "hunter2" }, "access_key"],
    [{ secret_key: "hunter2" }, "secret_key"],
    [{ token: "hunter2" }, "token"],
    [{ sse_customer_key: "hunter2" }, "sse_customer_key"],
    [{ assume_role_with_web_identity: { web_identity_token: "hunter2" } }, "web_identity_token"],
    [{ https_proxy: "http://me:hunter2@proxy.example.com" }, "https_proxy"],
  ])("refuses a secret and does not print it: %j", (options, name) => {
    const read = () => StateLocation.from("/", { backend: "s3", ...BUCKET, ...options });

    expect(read).toThrow(name);
    expect(read).not.toThrow("hunter2");
  });
});
