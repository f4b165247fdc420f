/** Leaves out the changes of a user's aspects that would break our elements. An aspect for a whole stack cannot know which these are. */
import { isDeepStrictEqual } from "node:util";
import { Fn, TerraformDataSource, TerraformStack, Token } from "cdktf";
import type { IConstruct } from "constructs";
import { CLUSTER_TAG } from "../contracts/aws-tags";
import { argumentsOf, type DeclaredBlock, isBlock } from "./declared-blocks";
import { atSynth } from "./synth-output";

type Block = Readonly<Record<string, unknown>>;

/** The arguments that aspects usually change, as Terraform names them. */
interface Arguments {
  tags?: Block;
  lifecycle?: Block;
}

/** A deploy replaces these resources to run their provisioners, so `prevent_destroy` or `ignore_changes` would stop every update. */
const PROVISIONING = /^(?:null_resource|terraform_data)$/;

const scopesByStack = new WeakMap<TerraformStack, Set<IConstruct>>();
const guarded = new WeakSet<DeclaredBlock>();

/** Guards the elements in a construct. Aspects visit the stack first, so its elements are then still as the program has declared them. */
export function guardFromAspects(scope: IConstruct): void {
  const stack = TerraformStack.of(scope);
  const scopes = scopesByStack.get(stack) ?? new Set();
  if (scopes.size === 0)
    atSynth(stack, () => scopes.forEach(({ node }) => node.findAll().filter(isBlock).forEach(guard)));
  scopesByStack.set(stack, scopes.add(scope));
}

/** It corrects the output, because an override can add to a list, but not take anything out of it. */
function guard(element: DeclaredBlock): void {
  if (guarded.has(element)) return;
  guarded.add(element);
  const render = element.toTerraform.bind(element);
  const { tags, lifecycle }: Arguments = argumentsOf(element);
  const isLookup = TerraformDataSource.isTerraformDataSource(element);
  const isFixed = isLookup || PROVISIONING.test(element.terraformResourceType);
  element.toTerraform = () => {
    const output = render();
    const found: Arguments = argumentsOf(element, output);
    // The tags of a data source are filters.
    if (found.tags !== undefined || tags !== undefined)
      found.tags = isLookup ? tags : withTags(found.tags, tags);
    const allowed = isFixed ? conditionsOf(found.lifecycle) : found.lifecycle;
    if (found.lifecycle !== undefined || lifecycle !== undefined)
      found.lifecycle = withLifecycle(allowed, lifecycle);
    return output;
  };
}

/** Guards and commands find resources by our tags. */
function withTags(found: Block | undefined, declared: Block | undefined): Block | undefined {
  if (declared?.[CLUSTER_TAG] === undefined) return found;
  return Token.isUnresolved(found) ? Fn.merge([found, declared]) : { ...found, ...declared };
}

/** Without our `ignore_changes` and conditions, a deploy would replace machines and disks. */
function withLifecycle(found: Block | undefined, declared: Block | undefined): Block | undefined {
  if (declared === undefined || Token.isUnresolved(declared)) return declared ?? found;
  const entries = Object.entries(declared).map(([key, own]) => {
    const other = found?.[key] ?? own;
    if (!Array.isArray(own) || !Array.isArray(other)) return [key, other === "all" ? other : (own ?? other)];
    return [key, [...own, ...other.filter((one) => !own.some((entry) => isDeepStrictEqual(entry, one)))]];
  });
  return { ...found, ...Object.fromEntries(entries) };
}

function conditionsOf({ precondition, postcondition }: Block = {}): Block | undefined {
  return (precondition ?? postcondition) === undefined ? undefined : { precondition, postcondition };
}
