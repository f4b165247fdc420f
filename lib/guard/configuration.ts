import {
  DefaultTokenResolver,
  StringConcat,
  TerraformResource,
  type TerraformStack,
  TerraformVariable,
  Tokenization,
} from "cdktf";
import { stackOverride } from "../private/stack-overrides";
import { type Block, labelledBlocks } from "../contracts/blocks";

export { type Block, blocksOf } from "../contracts/blocks";

/** The parts of a synthesized stack that the checks read, as `TerraformStack.toTerraform` returns them. */
export interface Configuration {
  readonly resource?: Readonly<Record<string, Readonly<Record<string, Block>>>>;
  readonly variable?: Readonly<Record<string, Block>>;
}

/** Types without anything to check, whose provisioners would take most of the time. */
const UNCHECKED = ["null_resource", "terraform_data"];

const resolver = new DefaultTokenResolver(new StringConcat());

/** Replaces the tokens of cdktf in a value by the expressions they stand for. */
export function resolve(stack: TerraformStack, value: unknown): unknown {
  return Tokenization.resolve(value, { scope: stack, resolver, preparing: false });
}

/** Resources and arguments that are needed of a stack. Resolving all others takes most of the time. */
export interface Needs {
  readonly types: readonly string[];
  readonly args: readonly string[];
}

/**
 * The parts of a stack that the checks read.
 *
 * @param needs resources that are needed, instead of all that a check may read
 */
export function configurationOf(stack: TerraformStack, needs?: Needs): Configuration {
  // An override of the whole stack may change any resource, unless it is in the block `terraform`, as the provider's version is.
  if (Object.keys(stackOverride(stack) as object).some((key) => key !== "terraform"))
    return stack.toTerraform() as Configuration;
  const isNeeded = (type: string) => needs?.types.includes(type) ?? !UNCHECKED.includes(type);
  const resource: Record<string, Record<string, Block>> = {};
  const variable: Record<string, Block> = {};
  for (const element of stack.node.findAll()) {
    const isChecked =
      (element instanceof TerraformResource && isNeeded(element.terraformResourceType)) ||
      (element instanceof TerraformVariable && needs === undefined);
    if (!isChecked) continue;
    const all = element.toTerraform() as Configuration;
    const own = resolve(stack, needs === undefined ? all : onlyArguments(all, needs.args)) as Configuration;
    Object.assign(variable, own.variable);
    for (const [type, blocks] of Object.entries(own.resource ?? {})) {
      Object.assign((resource[type] ??= {}), blocks);
    }
  }
  return { resource, variable };
}

function onlyArguments({ resource = {} }: Configuration, names: readonly string[]): Configuration {
  const pick = (block: Block) =>
    Object.fromEntries(Object.entries(block).filter(([name]) => name === "//" || names.includes(name)));
  const pickAll = (blocks: Readonly<Record<string, Block>>) =>
    Object.fromEntries(Object.entries(blocks).map(([id, block]) => [id, pick(block)]));
  return {
    resource: Object.fromEntries(Object.entries(resource).map(([type, blocks]) => [type, pickAll(blocks)])),
  };
}

/** A resource of a configuration. */
export interface Resource {
  readonly type: string;
  readonly id: string;
  /** The path of its construct. One that only an override of the stack declares has none. */
  readonly path?: string;
  readonly block: Block;
}

/** Every resource of a configuration. */
export function resourcesOf({ resource }: Configuration): Resource[] {
  return labelledBlocks(resource).flatMap(([type, blocks]) =>
    labelledBlocks(blocks).map(([id, block]) => ({
      type,
      id,
      block,
      path: (block["//"] as Comment)?.metadata?.path,
    })),
  );
}

/** The variable to which a value refers, if it is nothing but such a reference. */
export function variableIn(stack: TerraformStack, value: string): TerraformVariable | undefined {
  const variables = stack.node.findAll().filter((one) => one instanceof TerraformVariable);
  const reference = resolve(stack, value);
  return variables.find(({ friendlyUniqueId }) => reference === `\${var.${friendlyUniqueId}}`);
}

/** The default of a variable, which an override of the variable or of its stack may have replaced. */
export function defaultOf(variable: TerraformVariable): unknown {
  const id = variable.friendlyUniqueId;
  const own = (variable.toTerraform() as Configuration).variable?.[id]?.default;
  const override = stackOverride(variable.cdktfStack, "variable", id, "default");
  return override === undefined ? own : override;
}

type Comment = { metadata?: { path?: string } } | undefined;
