import type { TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { RawBlock } from "./raw-block";

/**
 * Adds an output that only our commands and other stacks read, and keeps it off the screen at the end of a deploy. cdktf lists only each
 * `TerraformOutput`, and Terraform prints one line for a sensitive output. That mark also lets it have values from sensitive variables.
 *
 * @param value is called at synth
 */
export function addInternalOutput(
  scope: Construct,
  name: string,
  description: string,
  value: () => object,
): void {
  new RawBlock(scope, "Output", () => ({
    output: { [name]: { description, value: value(), sensitive: true } },
  }));
}

/**
 * The part of a configuration that changes the list of outputs with which cdktf ends a deploy.
 *
 * @param entries the name of an output by its label; an empty object takes that label off the list
 */
export function outputListing({ node }: TerraformStack, entries: Record<string, string | object>): object {
  const nested = (inner: object, key: string) => ({ [key]: inner });
  return ["//", "outputs", ...node.path.split("/")].reduceRight(nested, entries);
}
