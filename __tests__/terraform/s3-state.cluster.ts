import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { type IMesosCluster, MesosTask } from "../../lib";
import { MesosStack, SockShopStack, StateLocation } from "../../lib/app/index";
import { FORMAT } from "../../lib/contracts/format";
import { clusterOutputName } from "../../lib/contracts/terraform-names";
import { readSettings } from "../../lib/app/settings/read-settings";
import { SimulatedS3 } from "../support/simulated-s3";
import {
  describeTerraform,
  runProgram,
  StackFolder,
  type TerraformProject,
  type TerraformRun,
  terraformProject,
} from "../support/terraform";
import { setVariables } from "./app-project";

/** A state of `mesos` with what `sock-shop` reads in it. */
const MASTER = { host: "203.0.113.5", instance_id: "i-7" };
const CLUSTER = { name: "sock-shop", ssh_user: "ubuntu", master_url: "zk://", master_role_arn: "" };
const TEXTS = (names: object) => Object.fromEntries(Object.keys(names).map((name) => [name, "string"]));
const mesosState = (value: object = {}, type: object = {}) =>
  JSON.stringify({
    version: 4,
    serial: 1,
    lineage: "a",
    outputs: {
      cluster: {
        value: { ...CLUSTER, masters: [MASTER], ...value },
        type: ["object", { ...TEXTS(CLUSTER), masters: ["tuple", [["object", TEXTS(MASTER)]]], ...type }],
      },
    },
    resources: [],
  });
const MESOS_STATE = mesosState();

/** Runs a command line that was printed, in the project's folder. */
function run(line: string, env: NodeJS.ProcessEnv): Promise<TerraformRun> {
  return runProgram("bash", ["-c", line], { env });
}

describeTerraform("a state in S3", () => {
  let s3: SimulatedS3;
  let project: TerraformProject;

  beforeAll(async () => {
    s3 = await SimulatedS3.start();
    project = await terraformProject();
    const key = join(project.directory, "key");
    spawnSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
    synth({});
    setVariables(project, { private_key_file: key, aws_key_name: "demo" });
  });
  afterAll(async () => {
    await project.close();
    await s3.close();
  });

  /** Synthesizes the app as `main.ts` does with `context.state`, which names a bucket on loopback. */
  function synth(options: Record<string, unknown>, settings = {}): void {
    const own = { bucket: "states", region: "eu-west-1", prefix: "demo/", endpoints: { s3: s3.url } };
    const noOtherService = {
      use_path_style: true,
      skip_credentials_validation: true,
      skip_requesting_account_id: true,
      skip_metadata_api_check: true,
    };
    synthWith({ backend: "s3", ...own, ...noOtherService, ...options }, settings);
  }

  function synthWith(context: unknown, given = {}): void {
    const settings = readSettings({}, given);
    project.synth((app) => {
      const state = StateLocation.from(project.directory, context);
      const mesos = new MesosStack(app, "mesos", settings, state);
      const sockShop = new SockShopStack(app, "sock-shop", settings, state);
      sockShop.addDependency(mesos);
      const cluster = sockShop.node.findChild("Cluster") as IMesosCluster;
      new MesosTask(sockShop, "Own", { cluster, taskName: "own", image: "redis:6.0.17-alpine" });
    });
  }

  /** The stack's folder, for a Terraform with these credentials and no others. */
  function sockShop(credentials: Record<string, string>): StackFolder {
    const others = Object.entries(process.env).filter(([name]) => !name.startsWith("AWS_"));
    return new StackFolder(project.stack("sock-shop").directory, {
      ...Object.fromEntries(others),
      ...project.provider.env,
      HOME: project.directory,
      AWS_EC2_METADATA_DISABLED: "true",
      ...credentials,
    });
  }

  it("is read and locked with the credentials of the environment, under a prefix that ends in a slash", async () => {
    s3.objects.set("/states/demo/mesos.tfstate", MESOS_STATE);
    const keys = { AWS_ACCESS_KEY_ID: "ASIAKEY", AWS_SECRET_ACCESS_KEY: "x", AWS_SESSION_TOKEN: "token" };

    const { code, output } = await sockShop(keys).plan();

    expect({ code, output }).toMatchObject({ code: 0, output: expect.stringContaining("203.0.113.5") });
    expect(new Set(s3.requests.map(({ accessKey, sessionToken }) => `${accessKey} ${sessionToken}`))).toEqual(
      new Set(["ASIAKEY token"]),
    );
    expect(s3.requests).toContainEqual(
      expect.objectContaining({ method: "PUT", path: "/states/demo/sock-shop.tfstate.tflock" }),
    );
  });

  it("is read by the command in a folder where Terraform has never run, without the providers", async () => {
    const state = JSON.parse(MESOS_STATE);
    state.outputs.agent_addresses = { value: ["203.0.113.6"], type: ["list", "string"] };
    state.outputs.exports = { value: "KEY=/key SSH_PORT=22", type: "string" };
    state.outputs[clusterOutputName("sock-shop", "0123abcd")] = {
      value: { masters: [], format: FORMAT },
      type: ["object", { masters: ["tuple", []], format: "number" }],
    };
    s3.objects.set("/states/demo/mesos.tfstate", JSON.stringify(state));
    const { env } = sockShop({ AWS_ACCESS_KEY_ID: "ASIAKEY", AWS_SECRET_ACCESS_KEY: "x" });
    const open = () =>
      project.sockShop(["open"], { ...env, TF_REATTACH_PROVIDERS: "", TF_CLI_CONFIG_FILE: "/dev/null" });

    expect(await open()).toEqual({
      code: 0,
      output: "connecting to the state of the stack mesos\nhttp://203.0.113.6\n",
    });
    expect(await open()).toEqual({ code: 0, output: "http://203.0.113.6\n" });
    s3.objects.set("/states/demo/mesos.tfstate", MESOS_STATE);
  });

  it("stays the same state when its access settings change", async () => {
    const folder = sockShop({ AWS_ACCESS_KEY_ID: "AKIAKEY", AWS_SECRET_ACCESS_KEY: "x" });
    await folder.run("version");
    synth({
      max_retries: 2,
      kms_key_id: "arn:aws:kms:eu-west-1:123456789012:key/00000000-0000-4000-8000-000000000000",
    });

    expect(await folder.run("init", "-input=false")).toMatchObject({ code: 0 });
    expect(await folder.run("output")).toMatchObject({ code: 0 });
  });

  it("is read by a stack in a workspace of its own", async () => {
    const folder = sockShop({ AWS_ACCESS_KEY_ID: "AKIAKEY", AWS_SECRET_ACCESS_KEY: "x" });
    const mesos = new StackFolder(project.stack("mesos").directory, folder.env);
    await mesos.run("version");
    await folder.run("workspace", "new", "own");

    const { code, output } = await folder.plan();

    expect({ code, output }).toMatchObject({ code: 0, output: expect.stringContaining("203.0.113.5") });
    await folder.run("workspace", "select", "default");
  });

  it("that was not saved because the session expired stops the next synth, which prints the commands to recover it", async () => {
    const keys = { AWS_ACCESS_KEY_ID: "ASIAKEY", AWS_SECRET_ACCESS_KEY: "x", AWS_SESSION_TOKEN: "token" };
    const mesos = new StackFolder(project.stack("mesos").directory, sockShop(keys).env);
    s3.objects.delete("/states/demo/mesos.tfstate");
    s3.expires = ({ method, path }) => method === "PUT" && path.endsWith("/mesos.tfstate");
    const apply = await mesos.apply("-target=terraform_data.Settings", '-var=admin_cidrs=["203.0.113.7/32"]');
    s3.expires = undefined;

    expect(apply).toMatchObject({ code: 1, output: expect.stringContaining("errored.tfstate") });
    let message = "";
    try {
      synth({});
    } catch (error) {
      ({ message } = error as Error);
    }
    const [push = "", unlock = ""] = [...message.matchAll(/^ {2}(terraform .*)$/gm)].map(([, line]) => line);
    const refused = await run(push, mesos.env);
    expect(refused).toMatchObject({
      code: 1,
      output: expect.stringContaining("Error acquiring the state lock"),
    });
    const id = / ID: +([\w-]{36})/.exec(refused.output)?.[1] ?? "none";
    const unlocked = await run(unlock.replace("ID", `-force ${id}`), mesos.env);
    const pushed = await run(push, mesos.env);

    expect([unlocked, pushed].filter(({ code }) => code !== 0)).toEqual([]);
    expect(s3.objects.get("/states/demo/mesos.tfstate")).toContain('"name": "Settings"');
    synth({});
  });

  it("is not read with the keys that are Terraform variables", async () => {
    const { code, output } = await sockShop({ TF_VAR_access_key: "AKIAKEY", TF_VAR_secret_key: "x" }).plan();

    expect(code).toBe(1);
    expect(output).toContain("No valid credential sources found");
  });

  it("is also read by a stack in a workspace of its own when it is a local file", async () => {
    writeFileSync(join(project.directory, "terraform.mesos.tfstate"), MESOS_STATE);
    synthWith(undefined);
    const folder = sockShop({});
    await folder.run("workspace", "new", "local");

    expect(await folder.plan()).toMatchObject({ code: 0, output: expect.stringContaining("203.0.113.5") });
  });
});
