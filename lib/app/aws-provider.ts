import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { type IAspect, TerraformResource, type TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import { hasAwsResources } from "./state/aws-resources";
import type { Variables } from "./variables/variables";

/**
 * Adds the AWS provider to a stack, with the region and the keys from the demo shop's variables.
 *
 * @param tags tags for everything in the stack
 */
export function addAwsProvider(
  stack: TerraformStack,
  variables: Variables,
  tags: Readonly<Record<string, string>> = {},
): void {
  new AwsProvider(stack, "Aws", {
    region: variables.region,
    accessKey: variables.accessKey,
    secretKey: variables.secretKey,
    token: variables.sessionToken,
    defaultTags: Object.keys(tags).length === 0 ? undefined : [{ tags }],
  });
}

/**
 * Adds the AWS provider to a stack that needs it: because it has resources in AWS, or because its local state still has some. The
 * provider is large, and slows down each plan.
 */
export class AwsProviderIfNeeded implements IAspect {
  constructor(
    private readonly stack: TerraformStack,
    private readonly variables: Variables,
    private readonly stateFile: string | undefined,
  ) {}

  public visit(node: IConstruct): void {
    if (node !== this.stack) return;
    const all = node.node.findAll();
    if (all.some((child) => child instanceof AwsProvider)) return;
    if (all.some(isInAws) || hasAwsResources(this.stateFile)) addAwsProvider(this.stack, this.variables);
  }
}

function isInAws(construct: IConstruct): boolean {
  return (
    TerraformResource.isTerraformResource(construct) && construct.terraformResourceType.startsWith("aws_")
  );
}
