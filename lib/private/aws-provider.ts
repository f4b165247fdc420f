/** Decides which AWS provider the resources and data sources below a construct get. */
import type { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { Aspects, type IAspect, TerraformProvider, TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import { ValidationError } from "../errors";
import { shellWord } from "../contracts/shell-word";
import { type DeclaredBlock, isBlock } from "./declared-blocks";
import { inlineRuleProblems } from "./inline-rules";
import { known } from "./value-checks";

/** The source of a construct's provider. */
interface Choice {
  readonly scope: IConstruct;
  /** Its property `provider`. */
  readonly given?: AwsProvider;
  /** That of the cluster or network to which it belongs, which may be in another stack. */
  readonly owner?: Choice;
}

const choices = new WeakMap<IConstruct, Choice>();
/** The construct that reports a missing `provider`, by the one that should have it. */
const reporters = new WeakMap<IConstruct, IConstruct>();

/** An aspect also reaches the resources that are added after a constructor has run. */
const SET_PROVIDER: IAspect = {
  visit(node: IConstruct): void {
    if (isInAws(node)) node.provider ??= chosenProvider(node);
  },
};

/**
 * Gives all AWS resources and data sources below a construct a provider: the given one, or else that of its owner.
 *
 * @param owner the cluster or network to which it belongs, or a construct below that
 * @param provider its property `provider`
 * @throws ValidationError if that is no AwsProvider, or is in another stack
 */
export function followProvider(scope: IConstruct, owner?: IConstruct, provider?: TerraformProvider): void {
  if (!choices.has(scope)) {
    Aspects.of(scope).add(SET_PROVIDER);
    scope.node.addValidation({ validate: () => check(choices.get(scope) as Choice) });
  }
  choices.set(scope, { scope, given: usable(scope, provider), owner: choiceOf(owner) });
}

/** The provider that a construct was given or has inherited. From another stack, it inherits the alias. */
export function chosenProvider(scope: IConstruct): AwsProvider | undefined {
  const given = chainOf(choiceOf(scope)).find((one) => one.given)?.given;
  if (given === undefined || isSameStack(given, scope)) return given;
  return providersOf(scope).find(({ alias }) => alias === given.alias);
}

/** The provider in effect for a construct: the chosen one, or else its stack's default, if that is declared already. */
export function awsProviderOf(scope: IConstruct): AwsProvider | undefined {
  if (isInAws(scope) && isAwsProvider(scope.provider)) return scope.provider;
  return chosenProvider(scope) ?? providersOf(scope).find(({ alias }) => alias === undefined);
}

/** The option of the AWS CLI for the chosen provider's profile, after a space; empty unless the synth knows one. */
export function profileOption(scope: IConstruct): string {
  const profile = known(chosenProvider(scope)?.profile);
  return profile ? ` --profile ${shellWord(profile)}` : "";
}

/** The AWS providers in the stack of a construct. */
export function providersOf(scope: IConstruct): AwsProvider[] {
  return TerraformStack.of(scope).allProviders().filter(isAwsProvider);
}

function usable(scope: IConstruct, provider: unknown): AwsProvider | undefined {
  if (provider === undefined) return undefined;
  if (!isAwsProvider(provider))
    throw new ValidationError(
      scope,
      "'provider' must be an AwsProvider; pass the result of new AwsProvider(…)",
    );
  validateProviderStack(scope, provider);
  return provider;
}

/** @throws ValidationError if the `provider` of a construct is in another stack */
export function validateProviderStack(scope: IConstruct, provider: unknown): void {
  if (!TerraformProvider.isTerraformProvider(provider) || isSameStack(provider, scope)) return;
  throw new ValidationError(
    scope,
    `'provider' must be in the same stack, got ${provider.node.path}; declare an AwsProvider in this stack`,
  );
}

/** Checks a construct when its stack is complete, and returns the errors. */
function check(choice: Choice): string[] {
  const elements = choice.scope.node.findAll().filter(isInAws);
  if (elements.length === 0) return [];
  const chain = chainOf(choice);
  // the construct of this stack whose property decides
  const own = chain.filter(({ scope }) => isSameStack(scope, choice.scope));
  const deciding = own.find(({ given }) => given) ?? (own.at(-1) as Choice);
  return [
    ...(elements.every(hasProvider) ? [] : impliedProvider(deciding.scope, choice.scope)),
    ...(chain.some(({ given }) => given) ? mismatch(deciding) : []),
    // All our AWS resources come by here, so none needs a check of its own.
    ...inlineRuleProblems(
      choice.scope,
      elements.filter((one) => choiceOf(one) === choice),
    ),
  ];
}

/** Without a default provider, Terraform makes an empty one. Choosing an aliased one instead could move live resources. */
function impliedProvider(scope: IConstruct, reporter: IConstruct): string[] {
  const aliases = providersOf(scope).map(({ alias }) => alias);
  if (aliases.length === 0 || aliases.includes(undefined)) return [];
  if (!reporters.has(scope)) reporters.set(scope, reporter);
  if (reporters.get(scope) !== reporter) return [];
  return [
    `'provider' of ${scope.node.path} must be set, because every AwsProvider of this stack has an alias (${aliases.join(", ")}), and ` +
      "Terraform would use the region and the credentials of your shell; set it to one of them. If this is deployed already, choose " +
      "one with the region and the account that it is in",
  ];
}

/** Compares the regions of a construct and its owner. Their accounts may differ, as in a shared VPC. */
function mismatch({ scope, owner }: Choice): string[] {
  if (owner === undefined) return [];
  // an existing VPC without `provider` may be anywhere
  if (!chosenProvider(owner.scope) && !owner.scope.node.findAll().some(isInAws)) return [];
  const [own, other] = [scope, owner.scope].map((one) => known(awsProviderOf(one)?.region));
  if (own === undefined || other === undefined || own === other) return [];
  return [
    `'provider' of ${scope.node.path} must be in the region of ${owner.scope.node.path} (${other}), got ${own}; ` +
      "give both an AwsProvider of the same region",
  ];
}

/** The owner may be anything, because it is checked later, with the other properties. */
function choiceOf(construct: Partial<IConstruct> | undefined): Choice | undefined {
  return construct?.node?.scopes.flatMap((one) => choices.get(one) ?? []).at(-1);
}

function chainOf(choice: Choice | undefined): Choice[] {
  return choice === undefined ? [] : [choice, ...chainOf(choice.owner)];
}

function hasProvider(element: DeclaredBlock): boolean {
  const { rawOverrides } = element as unknown as { readonly rawOverrides: { readonly provider?: string } };
  return (element.provider ?? rawOverrides.provider) !== undefined;
}

function isInAws(one: IConstruct): one is DeclaredBlock {
  return isBlock(one) && one.terraformResourceType.startsWith("aws_");
}

function isAwsProvider(one: unknown): one is AwsProvider {
  return TerraformProvider.isTerraformProvider(one) && one.terraformResourceType === "aws";
}

function isSameStack(one: IConstruct, other: IConstruct): boolean {
  return TerraformStack.of(one) === TerraformStack.of(other);
}
