import { gunzipSync } from "node:zlib";
import { AutoscalingGroup } from "@cdktf/provider-aws/lib/autoscaling-group";
import { IamRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { LaunchTemplate } from "@cdktf/provider-aws/lib/launch-template";
import { SecretsmanagerSecretVersion } from "@cdktf/provider-aws/lib/secretsmanager-secret-version";
import { TerraformVariable } from "cdktf";
import { MesosTask } from "../../lib/workloads/mesos-task";
import { programText } from "../../lib/machine/programs";
import { artifactsFile } from "../../lib/machine/setup/machine-artifacts";
import { leanAgentArchive } from "../../lib/machine/setup/machine-files";
import type { ScalingGroupProps } from "../../lib/cluster/aws/agent-group";
import { userDataFiles } from "../../client/stacks/user-data";
import { USER_DATA_LIMIT_BYTES } from "../../lib/machine/user-data-base64";
import { testCluster, testStack } from "../support/stacks";
import { type Block, configurationOf, resourcesOf } from "../support/template";

function clusterWith(props: Partial<ScalingGroupProps> = {}) {
  const stack = testStack();
  const cluster = testCluster(stack, { agentCount: 1 });
  const name = cluster.addScalingGroup("Burst", { agentType: "m7i.large", maxCount: 3, ...props });
  return { stack, cluster, name };
}

describe("a group that AWS scales", () => {
  const { stack, name } = clusterWith({ spot: true });
  const [template] = resourcesOf(stack, LaunchTemplate) as [Block];
  const userData = /[\w+/=]{1000,}/.exec(template.user_data)?.[0] ?? "";

  it("has the size that is asked for, and lets its machines leave", () => {
    const [group] = resourcesOf(stack, AutoscalingGroup) as [Block];

    expect(group).toMatchObject({ name, min_size: 0, max_size: 3, capacity_rebalance: true });
    // it would replace the machines after every upgrade
    expect(group.instance_refresh).toBeUndefined();
    expect(group.initial_lifecycle_hook).toMatchObject([
      { lifecycle_transition: "autoscaling:EC2_INSTANCE_TERMINATING", default_result: "CONTINUE" },
    ]);
  });

  it("has machines that fetch the files and secrets that Terraform uploads to others", () => {
    const files = userDataFiles(userData);
    const settings = files.find(({ path }) => path.endsWith("/node.env"))?.content;

    expect(files.map(({ path }) => path)).toContain("/opt/cdktf-mesos/bin/join-by-role");
    expect(settings).toContain('JOIN_SECRET="demo/agent-burst"\n');
    expect(settings).toContain(`SCALING_GROUP="${name}"\n`);
    expect(Buffer.from(userData, "base64").length).toBeLessThanOrEqual(USER_DATA_LIMIT_BYTES - 1024);
  });

  it("lets their role read its secrets and complete one hook, and masters see which machines exist", () => {
    const statements = resourcesOf(stack, IamRolePolicy).map(({ role, policy }: Block) => [
      /Masters|Burst/.exec(role)?.[0],
      ...[...String(policy).matchAll(/"Action":"([^"]+)","Resource":(.+?["\]])\}/g)].map(
        ([, action, resource]) => [
          action,
          ...String(resource)
            .replace(/^\[?"|"\]?$/g, "")
            .split('","'),
        ],
      ),
    ]);

    expect(statements).toEqual([
      ["Masters", ["ec2:DescribeInstances", "*"]],
      [
        "Burst",
        [
          "secretsmanager:GetSecretValue",
          ...["Secret", "Files1", "Files2", "Files3"].map((id): unknown =>
            expect.stringMatching(`^\\$\\{aws_secretsmanager_secret\\.\\w+_${id}_\\w+\\.arn\\}$`),
          ),
        ],
        [
          "autoscaling:CompleteLifecycleAction",
          expect.stringMatching(/:autoScalingGroup:\*:autoScalingGroupName\/demo-agent-burst$/),
        ],
      ],
    ]);
  });

  // If it needs another one, correct docs/reference/costs.md.
  it("has its files in three more secrets, which machines can read before they look for it", () => {
    const { aws_secretsmanager_secret: secrets, aws_secretsmanager_secret_version: versions } =
      configurationOf(stack).resource;
    const version = (id: string) => Object.entries<Block>(versions).find(([key]) => key.includes(id))?.[1];

    expect(
      Object.values<Block>(secrets)
        .map((secret) => secret.name)
        .sort(),
    ).toEqual(["demo/agent-burst", ...[1, 2, 3].map((part) => `demo/agent-burst/files-${part}`)]);
    expect([1, 2, 3].map((part) => String(version(`FilesValue${part}`)?.secret_string_wo)).join("")).toBe(
      leanAgentArchive(artifactsFile(testStack(), {})),
    );
    expect(version("SecretValue")?.depends_on).toEqual([
      expect.stringContaining("_Rights_"),
      expect.stringContaining("_FilesValue1_"),
      expect.stringContaining("_FilesValue2_"),
      expect.stringContaining("_FilesValue3_"),
    ]);
  });

  it("gets the agent's program unchanged", () => {
    expect(
      gunzipSync(Buffer.from(leanAgentArchive(artifactsFile(testStack(), {})), "base64")).includes(
        programText("agent"),
      ),
    ).toBe(true);
  });

  it("has room for 45 KB of logins in its secret", () => {
    const other = testStack();
    const logins = new TerraformVariable(other, "logins", { type: "string" });
    logins.addOverride("ephemeral", true);
    const registryAuth = logins.stringValue;
    testCluster(other, { registryAuth }).addScalingGroup("Burst", { agentType: "m7i.large", maxCount: 3 });
    const { lifecycle } = resourcesOf(other, SecretsmanagerSecretVersion).find(
      (one: Block) => one.lifecycle,
    ) as Block;

    expect(Number(/(\d+) bytes/.exec(lifecycle.precondition[0].error_message)?.[1])).toBeGreaterThan(45_000);
  });

  it("finds its image when that is deprecated", () => {
    const images = Object.entries<Block>(configurationOf(stack).data.aws_ami);

    expect(images.find(([id]) => id.includes("Burst"))?.[1].include_deprecated).toBe(true);
  });

  it("passes the secret in an argument that no state contains", () => {
    const keys = resourcesOf(stack, SecretsmanagerSecretVersion).flatMap((one: Block) => Object.keys(one));

    expect(new Set(keys.filter((key) => key.startsWith("secret_")))).toEqual(
      new Set(["secret_id", "secret_string_wo", "secret_string_wo_version"]),
    );
  });

  it("may have more agents than Terraform knows", () => {
    const { null_resource: all } = configurationOf(stack).resource;
    const [ready] = Object.entries<Block>(all).flatMap(([id, block]) =>
      id.includes("Join_Ready") ? [block] : [],
    );

    expect(ready?.provisioner[1]["remote-exec"].inline.at(-1)).toMatch(/ 1\+ 1$/);
  });

  it("says how AWS may use the key of their volumes", () => {
    const volumeKeyArn = "arn:aws:kms:eu-west-1:123456789012:key/1";
    const cluster = testCluster(testStack(), { volumeKeyArn });
    cluster.addScalingGroup("Burst", { agentType: "m7i.large", maxCount: 3 });

    const text: unknown = cluster.node.findChild("Burst").node.metadata[0]?.data;
    expect(text).toContain(
      `aws kms create-grant --region eu-west-1 --key-id ${volumeKeyArn} --operations Encrypt Decrypt `,
    );
    expect(text).toContain("aws iam create-service-linked-role --aws-service-name autoscaling.amazonaws.com");
  });

  it("does not offer a port that all other agents serve, unless a task of its own takes it", () => {
    const ports = (agentGroup?: string) => {
      const { stack, cluster } = clusterWith({ minCount: 1 });
      cluster._registry.servedPorts.add(80).add(31001);
      new MesosTask(stack, "Web", {
        cluster,
        taskName: "web",
        image: "nginx:1.27",
        hostPorts: [80],
        agentGroup,
      });
      const [{ user_data }] = resourcesOf(stack, LaunchTemplate) as [Block];
      const files = userDataFiles(/[\w+/=]{1000,}/.exec(user_data)?.[0] ?? "");
      const settings = files.find(({ path }) => path.endsWith("/node.env"))?.content ?? "";
      return /ports:\[(.*?)\]/.exec(settings)?.[1];
    };

    expect(ports()).toBe("31000-31000,31002-32000");
    expect(ports("Burst")).toBe("80-80,31000-31000,31002-32000");
  });

  it.each([
    [{ maxCount: 0 }, "'maxCount' must be"],
    [{ minCount: 4 }, "'minCount' must be"],
    [{ agentType: "t4g.large" }, "'agentType' must be an x86-64 instance type"],
  ])("is refused with %j", (props, refusal) => {
    expect(() => clusterWith(props)).toThrow(refusal);
  });

  it("is refused once there are tasks", () => {
    const { stack: late, cluster } = clusterWith();
    new MesosTask(late, "Web", { cluster, taskName: "web", image: "nginx:1.27" });

    expect(() => cluster.addScalingGroup("Late", { agentType: "m7i.large", maxCount: 1 })).toThrow(
      `must be added before the first task, got "Late" after "web"`,
    );
  });
});
