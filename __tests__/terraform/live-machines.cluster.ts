import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack } from "cdktf";

import { MesosCluster, Network } from "../../lib";
import { storedKeyPair } from "../../simulation/aws/account/key-pair";
import { type CloudObject, startInstance, stopInstance } from "../../simulation/aws/provider";
import { simulatedAwsCli } from "../support/aws-cli";
import {
  describeTerraform,
  type Json,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";

/** Attributes that read back differently after somebody has resized or repaired a machine. */
const REPAIRED = {
  ebs_optimized: false,
  tenancy: "host",
  host_id: "h-1",
  user_data_base64: "b3RoZXI=",
  root_block_device: {
    volume_size: 200,
    volume_type: "io2",
    encrypted: false,
    kms_key_id: "arn:aws:kms:eu-west-1:123456789012:key/other",
  },
};

/** Attributes that a deploy resets on the running machine. */
const DRIFTED = { metadata_options: { http_tokens: "optional" }, tags: { Owner: "payments" } };

describeTerraform("a plan for live machines", () => {
  let project: TerraformProject;
  let stack: StackFolder;
  let targets: string[];

  beforeAll(async () => {
    project = await terraformProject();
    const { privateKeyFile } = storedKeyPair(project.directory, "");
    project.synth((app) => {
      const demo = new TerraformStack(app, "demo");
      new AwsProvider(demo, "Aws", { region: "eu-west-1" });
      new NullProvider(demo, "Null");
      new MesosCluster(demo, "Cluster", {
        clusterName: "demo",
        network: new Network(demo, "Network", { networkName: "demo" }),
        agentCount: 1,
        keyName: "demo",
        ssh: { privateKeyFile },
        adminCidrs: ["203.0.113.7/32"],
      });
    });
    stack = project.stack("demo");
    const { resource_changes } = await stack.planJson();
    const planned = resource_changes.filter(({ type }: Json) => type === "aws_instance");
    targets = planned.map(({ address }: Json) => `-target=${address}`);
    expect(await stack.apply(...targets)).toMatchObject({ code: 0 });
  });
  afterAll(() => project.close());

  const machines = () => project.cloud.objects("aws_instance");

  const idOf = (part: string) =>
    machines().find(({ tags }) => (tags as Record<string, string>).Name === `demo-${part}`)?.id as string;

  /** The next deploy's action for each machine. */
  async function changes(...args: string[]): Promise<Json[]> {
    const { resource_changes } = await stack.planJson(...args);
    const ids = machines().map(({ id }) => id);
    return resource_changes
      .filter(({ change }: Json) => ids.includes(change.before?.id))
      .map(({ change }: Json) => change);
  }

  const actions = async (...args: string[]) =>
    (await changes(...args)).map((change) => change.actions.join());

  async function actionsAfter(change: Record<string, unknown>): Promise<string[]> {
    const before = machines();
    for (const machine of before) project.cloud.put("aws_instance", merged(machine, change));
    const planned = await actions();
    for (const machine of before) project.cloud.put("aws_instance", machine);
    return planned;
  }

  it("leaves alone those that were resized or repaired", async () => {
    expect(await actionsAfter(REPAIRED)).toEqual(["no-op", "no-op"]);
  });

  it("corrects other differences in place", async () => {
    expect(await actionsAfter(DRIFTED)).toEqual(["update", "update"]);
  });

  it("leaves alone those that are stopped, and asks to start them", async () => {
    // masters come first in the message
    const ids = ["master-1", "agent-1"].map(idOf);
    for (const id of ids) stopInstance(project.cloud, id);

    const [planned, refused] = [await actions(...targets), await stack.plan()];
    for (const id of ids) startInstance(project.cloud, id);

    expect(planned).toEqual(["no-op", "no-op"]);
    expect(refused.code).toBe(1);
    expect(refused.output.replace(/[│\s]+/g, " ")).toContain(
      "2 of 2 machines are stopped. Start them, and deploy again: " +
        `aws ec2 start-instances --region eu-west-1 --instance-ids ${ids.join(" ")} `,
    );
    expect(await actions()).toEqual(["no-op", "no-op"]);
  });

  it("gives a public address to the machine that replaces a stopped agent", async () => {
    const agent = idOf("agent-1");
    stopInstance(project.cloud, agent);

    const replaced = (
      await changes(
        targets.find((target) => target.includes("Agent1"))?.replace("-target", "-replace") as string,
      )
    ).find(({ before }) => before.id === agent);
    startInstance(project.cloud, agent);

    expect(replaced.actions).toEqual(["delete", "create"]);
    expect(replaced.after.associate_public_ip_address).toBe(true);
  });

  describe("that the state has lost", () => {
    const lostMachines = (env: Record<string, string> = {}) =>
      project.sockShop(["lost-machines"], {
        ...simulatedAwsCli(project.directory, join(project.directory, "cloud.json")),
        ...env,
      });
    const stateFile = () => join(project.directory, "terraform.demo.tfstate");
    const others = ["i-colleague", "i-scaled"];
    let state: string;

    beforeAll(async () => {
      state = readFileSync(stateFile(), "utf8");
      const agent = machines().find(({ id }) => id === idOf("agent-1")) as CloudObject;
      const tags = {
        ...(agent.tags as Record<string, string>),
        "aws:autoscaling:groupName": "demo-agent-burst",
      };
      project.cloud.put("aws_instance", {
        ...agent,
        id: "i-colleague",
        vpc_security_group_ids: ["sg-other"],
      });
      project.cloud.put("aws_instance", { ...agent, id: "i-scaled", tags });
    });
    afterAll(() => {
      writeFileSync(stateFile(), state);
      for (const id of others) project.cloud.remove("aws_instance", id);
    });

    it("are those with the cluster's security group; others with its name may be a colleague's", async () => {
      const known = await lostMachines();
      const agent = targets.find((target) => target.includes("Agent1"))?.replace("-target=", "") as string;
      await stack.forget(agent);
      const { code, output } = await lostMachines();
      const [lost = "", undecided = ""] = output.split("The state cannot tell whose machines these are.");

      expect(known).toMatchObject({ code: 1, output: expect.stringMatching(/^The state cannot tell/) });
      expect(code).toBe(1);
      expect(lost).toContain(`terminate-instances --region eu-west-1 --instance-ids ${idOf("agent-1")}\n`);
      expect(undecided.match(/\bi-\w+/g)).toEqual(["i-colleague"]);
      expect(output).not.toContain("i-scaled");
    });

    it("are not named while a deploy may be creating them", async () => {
      const lock =
        "import fcntl, sys; f = open(sys.argv[1], 'r+'); fcntl.lockf(f, fcntl.LOCK_EX); print(1, flush=True); input()";
      const deploy = spawn("python3", ["-c", lock, stateFile()]);
      await once(deploy.stdout, "data");
      const { code, output } = await lostMachines();
      deploy.kill();

      expect([code, output]).toEqual([2, expect.stringContaining("Error acquiring the state lock")]);
      expect(output).not.toMatch(/\bi-\w/);
    });

    it.each([
      ["the state cannot be read", "{", {}, "Unsupported state file format"],
      ["the state is elsewhere", undefined, {}, "search AWS for the tag cdktf-mesos:cluster"],
      [
        "the credentials are for another account",
        "",
        { AWS_ACCOUNT: "210987654321" },
        "your credentials are for 210987654321",
      ],
      ["it is a rehearsal", "", { SIMULATED_AWS_ACCOUNT: "true" }, "does not work in a rehearsal"],
    ])("are not named if %s", async (_, text, env, reason) => {
      if (text === undefined) rmSync(stateFile());
      else writeFileSync(stateFile(), text || state);
      const { code, output } = await lostMachines(env);

      expect([code, output]).toEqual([2, expect.stringContaining(reason)]);
      expect(output).not.toMatch(/\bi-\w/);
    });
  });

  it("destroys them also when they are stopped", async () => {
    for (const { id } of machines()) stopInstance(project.cloud, id);

    expect(await stack.destroy()).toMatchObject({ code: 0 });
    expect(project.cloud.objects()).toEqual([]);
  });
});

/** Blocks are lists of one. */
function merged(object: CloudObject, change: Record<string, unknown>): CloudObject {
  const entries = Object.entries(change).map(([name, value]) => {
    const before = object[name];
    if (Array.isArray(before)) return [name, [{ ...before[0], ...(value as object) }]];
    return [name, typeof value === "object" ? { ...(before as object), ...value } : value];
  });
  return { ...object, ...Object.fromEntries(entries) } as CloudObject;
}
