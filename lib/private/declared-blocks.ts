/** Reads the resources and data sources that a program passes to us. They may be classes of any provider package. */
import { TerraformDataSource, TerraformResource, Tokenization } from "cdktf";
import type { IConstruct } from "constructs";
import { elementOf, soleReference } from "./references";

/** A resource or a data source. */
export type DeclaredBlock = TerraformResource | TerraformDataSource;

type Arguments = Readonly<Record<string, unknown>>;

/** Whether a value is a resource or a data source. */
export function isBlock(one: unknown): one is DeclaredBlock {
  return TerraformResource.isTerraformResource(one) || TerraformDataSource.isTerraformDataSource(one);
}

/** The resource or data source of which a text is an attribute. */
export function blockOf(text: string): DeclaredBlock | undefined {
  const reference = soleReference(text);
  const element = reference && elementOf(reference);
  return isBlock(element) ? element : undefined;
}

/**
 * The arguments of a block so far, by their names in Terraform, with its overrides. Tokens stay as they are. A resource that has moved has
 * none.
 *
 * @param output the block's `toTerraform()`, of which the result is a part
 */
export function argumentsOf(block: DeclaredBlock, output: unknown = block.toTerraform()): Arguments {
  const { resource, data } = output as Record<string, Record<string, Record<string, Arguments>> | undefined>;
  return (resource ?? data)?.[block.terraformResourceType]?.[block.friendlyUniqueId] ?? {};
}

/** Whether a block has `count` or `forEach`. */
export function isRepeated(block: DeclaredBlock): boolean {
  const { count, for_each: each } = argumentsOf(block);
  return (count ?? each) !== undefined;
}

/**
 * Makes the synth refuse a block with `count` or `forEach`, or its plain attribute, where one instance is needed. cdktf would write an
 * expression that Terraform rejects.
 *
 * @param attribute the one that the program can pass instead
 */
export function refuseRepeated(
  scope: IConstruct,
  property: string,
  target: unknown,
  attribute: string,
): void {
  const isPlain =
    typeof target === "string" && Tokenization.reverseString(target).firstToken === soleReference(target);
  const block = isPlain ? blockOf(target) : target;
  if (!isBlock(block)) return;
  const problem =
    `${scope.node.path}: '${property}' must be one instance, got ${block.node.path}, which has 'count' or 'forEach'; pass one at a ` +
    `time, as in Token.asString(propertyAccess(resource.fqn, [KEY_OR_INDEX, "${attribute}"]))`;
  scope.node.addValidation({ validate: () => (isRepeated(block) ? [problem] : []) });
}
