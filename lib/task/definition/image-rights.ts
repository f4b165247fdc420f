import { IamRolePolicy as AwsRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { Fn, type ITerraformDependable, Lazy, ref, TerraformIterator, Token } from "cdktf";
import { Construct } from "constructs";

/** Account, region and repository of an image in Amazon ECR, as a regular expression of Terraform. */
const ECR_IMAGE = "^([0-9]+)[.]dkr[.]ecr[a-z-]*[.]([a-z0-9-]+)[.]amazonaws[.]com[.a-z]*/([A-Za-z0-9/._-]+)";

/** Actions with which a machine pulls an image. */
const PULL = ["ecr:BatchCheckLayerAvailability", "ecr:BatchGetImage", "ecr:GetDownloadUrlForLayer"];

/**
 * Lets agents pull the images in Amazon ECR that tasks of a stack use, and nothing else.
 *
 * A role has one policy for all tasks, because AWS limits the size of all its policies together.
 */
export class ImageRights extends Construct {
  /** Each role of a list that only Terraform knows. */
  private readonly eachRole = Token.asString(ref("each.value"));
  private readonly policies = new Map<
    string,
    { readonly images: Set<string>; readonly policy: AwsRolePolicy }
  >();

  /**
   * Grants the right to pull an image that may be in Amazon ECR.
   *
   * @param roleArns roles of the agents that may run the task. Only Terraform may know the list, as that of another stack
   * @returns what the task must wait for
   */
  public add(image: string, roleArns: readonly string[]): ITerraformDependable[] {
    if (Token.isUnresolved(roleArns)) return [this.grant(image, this.eachRole, [...roleArns])];
    return roleArns.map((roleArn) => this.grant(image, roleArn));
  }

  /** @param list the list of which the role is each value, if only Terraform knows it */
  private grant(image: string, roleArn: string, list?: string[]): ITerraformDependable {
    const known = this.policies.get(roleArn);
    if (known !== undefined) {
      known.images.add(image);
      return known.policy;
    }
    const images = new Set([image]);
    const policy = new AwsRolePolicy(this, `Role${this.policies.size + 1}`, {
      forEach: list && TerraformIterator.fromList(list),
      role: Fn.basename(roleArn),
      policy: Lazy.stringValue({ produce: () => pullPolicy([...images], roleArn) }),
    });
    this.policies.set(roleArn, { images, policy });
    return policy;
  }
}

/** Whether an image is in Amazon ECR, or its registry is a Terraform value, such as the URL of a repository. */
export function mayBeInEcr(image: string): boolean {
  const [registry = ""] = image.split("/");
  return Token.isUnresolved(registry) || /\.dkr\.ecr[a-z-]*\..*\.amazonaws\.com/.test(registry);
}

/** Expression for the policy. Terraform finds the repositories, as only it may know the names of the images. */
function pullPolicy(images: readonly string[], roleArn: string): string {
  const partition = `\${${Fn.element(Fn.split(":", roleArn), 1)}}`;
  const arn = `"arn:${partition}:ecr:\${part[1]}:\${part[0]}:repository/\${part[2]}"`;
  const found = `[for image in ["${images.join('", "')}"] : [for part in regexall("${ECR_IMAGE}", image) : ${arn}]]`;
  const login = '{Effect = "Allow", Action = "ecr:GetAuthorizationToken", Resource = "*"}';
  const pull = `{Effect = "Allow", Action = ${JSON.stringify(PULL)}, Resource = arns}`;
  const statements = `concat([${login}], [for arns in [distinct(flatten(${found}))] : ${pull} if length(arns) > 0])`;
  return `\${jsonencode({Version = "2012-10-17", Statement = ${statements}})}`;
}
