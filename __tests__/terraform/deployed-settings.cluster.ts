import { spawnSync } from "node:child_process";
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { MesosStack, StateLocation } from "../../lib/app/index";
import { readSettings } from "../../lib/app/settings/read-settings";
import {
  describeTerraform,
  type StackFolder,
  type TerraformProject,
  type TerraformRun,
  terraformProject,
} from "../support/terraform";

/** Another value than the default for every setting that shapes a cluster. */
const SHAPE: Readonly<Record<string, string | number | boolean>> = {
  clusterName: "demo",
  masterCount: 3,
  masterType: "m5.large",
  agentCount: 5,
  agentType: "m5.xlarge",
  tls: false,
  loadBalancer: true,
  domainName: "shop.example.com",
  hostedZoneId: "Z0123456789ABC",
  certificateArn: "arn:aws:acm:eu-west-1:123456789012:certificate/1",
  accessLogBucket: "my-logs",
  flowLogDays: 14,
};

describeTerraform("a cluster whose settings were in the environment", () => {
  let project: TerraformProject;
  let stack: StackFolder;

  beforeAll(async () => {
    project = await terraformProject();
    const env = Object.entries(SHAPE).map(([name, value]) => [
      `CDKTF_MESOS_${name.replace(/[A-Z]/g, "_$&").toUpperCase()}`,
      String(value),
    ]);
    synth({}, Object.fromEntries(env) as Record<string, string>);
    const key = join(project.directory, "key");
    spawnSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
    const variables = { private_key_file: key, aws_key_name: "demo", admin_cidrs: ["203.0.113.7/32"] };
    writeFileSync(join(stack.directory, "terraform.tfvars.json"), JSON.stringify(variables));
    await launch();
  });
  afterAll(() => project.close());

  function synth(context: Record<string, unknown>, env: Record<string, string> = {}): void {
    const state = StateLocation.from(project.directory, undefined);
    project.synth((app) => void new MesosStack(app, "mesos", readSettings(env, context), state));
    stack = project.stack("mesos");
  }

  /** Applies all but what logs in to machines, which are only records here. */
  async function launch(): Promise<void> {
    const changes: { address: string; type: string }[] = (await stack.planJson()).resource_changes;
    const targets = changes
      .filter(({ address, type }) => type.startsWith("aws_") || address === "terraform_data.Settings")
      .map(({ address }) => `-target=${address}`);
    expect(await stack.apply(...targets)).toMatchObject({ code: 0 });
  }

  function oneLine({ code, output }: TerraformRun): { code: number; output: string } {
    return { code, output: output.replace(/[\s│╷╵]+/g, " ") };
  }

  /** Settings whose line a message asks for, with the value it names. */
  function askedFor(output: string): Record<string, unknown> {
    const lines = [...output.matchAll(/in cdktf\.json: "(\w+)": ("[^"]*"|\d+|true|false)/g)];
    return Object.fromEntries(lines.map(([, name, value]) => [name, JSON.parse(value ?? "")]));
  }

  it("is left as it is by a deploy without settings, which names each of them and its value", async () => {
    const before = project.cloud.objects();
    synth({});

    const { code, output } = oneLine(await stack.apply());

    expect(code).toBe(1);
    expect(askedFor(output)).toEqual(SHAPE);
    expect(output).toContain(
      'agentCount is not set, and its default 3 would replace the deployed value 5. To keep that, add this line to "context" in cdktf.json: "agentCount": 5',
    );
    expect(project.cloud.objects()).toEqual(before);
  });

  it("does not move to Debian, whose machines have another user", async () => {
    synth({ ...SHAPE, machineSystem: "debian-13" });

    expect(oneLine(await stack.plan())).toEqual({
      code: 1,
      output: expect.stringContaining(
        "SSH user is admin, but the machines of the cluster have the user ubuntu.",
      ),
    });
  });

  it("keeps everything with the settings in cdktf.json, and its region", async () => {
    synth(SHAPE);
    const moved = async () => oneLine(await stack.plan("-var=aws_region=us-east-1"));
    // without a plan before it, which could hide the error
    const refused = {
      code: 1,
      output: expect.stringMatching(
        /^(?!.* will be ).*The cluster is in eu-west-1, but aws_region is us-east-1/,
      ),
    };

    expect(await moved()).toMatchObject(refused);
    expect((await stack.plan()).output).toMatch(/^Plan: \d+ to add, 0 to change, 0 to destroy\.$/m);
  });

  it("stays the only one of its name when a clone without the state deploys it, unless that is allowed", async () => {
    const state = join(project.directory, "terraform.mesos.tfstate");
    renameSync(state, `${state}.kept`);
    try {
      const { code, output } = oneLine(await stack.plan());
      expect({ code, output }).toMatchObject({
        code: 1,
        output: expect.stringMatching(
          /A cluster named demo already runs in eu-west-1 .* the tag cdktf-mesos:cluster = demo in AWS/,
        ),
      });

      synth({ ...SHAPE, allowSameName: true });
      expect(await stack.plan()).toMatchObject({ code: 0 });
    } finally {
      renameSync(`${state}.kept`, state);
    }
  });

  it("does not move to other zones, and gets tags without a new machine", async () => {
    synth({ ...SHAPE, clusterZones: "eu-west-1a,eu-west-1c" });
    const { code, output } = oneLine(await stack.plan());
    synth({ ...SHAPE, clusterZones: "eu-west-1a,eu-west-1b", clusterTags: "Owner=me" });
    const tagged = await stack.plan();

    expect([code, output]).toEqual([
      1,
      expect.stringContaining("names eu-west-1c, but this subnet of the cluster is in eu-west-1b,"),
    ]);
    expect(tagged.output).toMatch(/^Plan: \d+ to add, [1-9]\d* to change, 0 to destroy\.$/m);
  });

  it("is destroyed without settings", async () => {
    synth({});

    expect(await stack.destroy()).toMatchObject({ code: 0 });
    expect(project.cloud.objects()).toEqual([]);
  });
});
