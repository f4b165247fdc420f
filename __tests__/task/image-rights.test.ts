import { IamRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { type TerraformStack, TerraformVariable } from "cdktf";

import { MesosTask } from "../../lib";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import { resourcesById } from "../support/template";

const DIGEST = `sha256:${"ab".repeat(32)}`;
const ECR = "123456789012.dkr.ecr.eu-west-1.amazonaws.com";

describe("a task whose image is in Amazon ECR", () => {
  /** The policies of a stack, by their roles. */
  const policies = (stack: TerraformStack) =>
    Object.fromEntries(
      Object.values(resourcesById(stack, IamRolePolicy))
        .filter(({ policy }) => policy.includes("ecr:"))
        .map(({ role, policy }) => [role, policy]),
    );

  it("lets the agents that may run it pull the image: all, or those of its group", () => {
    const stack = testStack();
    const cluster = testCluster(stack);
    cluster.addAgentGroup("Big", { agentType: "m7i.large" });
    cluster.addScalingGroup("Burst", { agentType: "t3.large", minCount: 1, maxCount: 2 });
    for (const [taskName, image, agentGroup] of [
      ["web", `${ECR}/team/web:1.2`, undefined],
      ["big", `${ECR}/big@${DIGEST}`, "Big"],
      ["burst", `${ECR}/burst`, "Burst"],
      ["other", "nginx:1.27", undefined],
    ] as const) {
      new MesosTask(stack, taskName, { cluster, taskName, image, agentGroup });
    }

    const found = policies(stack);
    const images = Object.fromEntries(
      Object.entries(found).map(([role, policy]) => [
        role.includes("_Burst_") ? "burst" : "others",
        /image in \[(.*?)\]/.exec(String(policy))?.[1],
      ]),
    );
    expect(images).toEqual({
      others: `"${ECR}/team/web:1.2", "${ECR}/big@${DIGEST}"`,
      burst: `"${ECR}/team/web:1.2", "${ECR}/burst"`,
    });
    // the repositories are in the partition of the role
    const partition = /"arn:\$\{element\(split\(":", aws_iam_role\.\w+\.arn\), 1\)\}:ecr:/;
    for (const policy of Object.values(found)) expect(policy).toMatch(partition);
  });

  it("does the same from another stack that knows the roles, and also if only Terraform knows the registry", () => {
    const stack = testStack();
    const { stringValue: url } = new TerraformVariable(stack, "url", { type: "string" });
    const agentRoleArns = ["arn:aws:iam::123456789012:role/agents"];
    const cluster = importedCluster(stack, { agentRoleArns });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: `${url}:1` });

    const [[role, policy] = []] = Object.entries(policies(stack));
    expect(role).toBe('${basename("arn:aws:iam::123456789012:role/agents")}');
    expect(policy).toContain('image in ["${var.url}:1"]');
  });
});
