/** Finds out where a Terraform value comes from. It resolves no token, because that could create outputs for other stacks. */
import {
  TerraformDataSource,
  TerraformElement,
  TerraformLocal,
  TerraformModule,
  TerraformResource,
  type TerraformStack,
  Token,
  Tokenization,
} from "cdktf";
import { Construct } from "constructs";

/** The address of a resource, data source, module or local value. */
const ADDRESS = /\b(?:data\.)?\w+\.[\w-]+/g;

/** A reference to a variable or an attribute, as cdktf stores it. */
export interface Reference {
  /** Its expression, like `aws_db_instance.main.address`. */
  readonly identifier: string;
  readonly originStack: TerraformStack;
}

/** The references in a Terraform value, also within functions, lists and maps. */
export function referencesIn(value: unknown, seen = new Set<unknown>()): Reference[] {
  if (seen.has(value) || Construct.isConstruct(value)) return [];
  seen.add(value);
  if (isReference(value)) return [value];
  const members: unknown[] = typeof value === "object" && value !== null ? Object.values(value) : [];
  const tokens = Token.isUnresolved(value) ? Tokenization.reverse(value) : [];
  return [...tokens, ...members].flatMap((one) => referencesIn(one, seen));
}

function isReference(value: unknown): value is Reference {
  return (value as Partial<Reference> | null | undefined)?.originStack !== undefined;
}

/** The reference that is all of a text, or of which it is a member; undefined if a function or other text changes it. */
export function soleReference(text: string): Reference | undefined {
  const fragments = Tokenization.reverseString(text);
  return fragments.length === 1 ? targetOf(fragments.firstToken) : undefined;
}

function targetOf(token: unknown): Reference | undefined {
  if (typeof token === "string") return soleReference(token);
  if (isReference(token)) return token;
  const { target } = (token ?? {}) as { readonly target?: unknown };
  return target === undefined ? undefined : targetOf(target);
}

/** The resource, data source, module or local value to which a reference points. */
export function elementOf({ identifier, originStack }: Reference): TerraformElement | undefined {
  return elementsIn(identifier, elementsByAddress(originStack))[0];
}

/** The elements whose addresses are in a text. */
export function elementsIn(
  text: string,
  byAddress: ReadonlyMap<string, TerraformElement>,
): TerraformElement[] {
  return [...text.matchAll(ADDRESS)].flatMap(([address]) => byAddress.get(address) ?? []);
}

/** The resources, data sources, modules and local values of a stack. */
export function elementsByAddress(stack: TerraformStack): Map<string, TerraformElement> {
  const byAddress = new Map<string, TerraformElement>();
  for (const element of stack.node.findAll().filter((one) => TerraformElement.isTerraformElement(one))) {
    const address = addressOf(element);
    if (address !== undefined) byAddress.set(address, element);
  }
  return byAddress;
}

/** The modules and resources of the synthesized stack, sorted by address. cdktf leaves out a resource after `moveTo` or `moveToId`. */
export function managedElements(stack: TerraformStack): [address: string, element: TerraformElement][] {
  const isManaged = (one: TerraformElement): boolean =>
    one instanceof TerraformModule ||
    (one instanceof TerraformResource && !(one as unknown as { _hasMoved: boolean })._hasMoved);
  return [...elementsByAddress(stack)]
    .filter(([, one]) => isManaged(one))
    .sort(([a], [b]) => (a < b ? -1 : 1));
}

function addressOf(one: TerraformElement): string | undefined {
  if (one instanceof TerraformResource) return `${one.terraformResourceType}.${one.friendlyUniqueId}`;
  if (one instanceof TerraformDataSource) return `data.${one.terraformResourceType}.${one.friendlyUniqueId}`;
  if (one instanceof TerraformModule) return `module.${one.friendlyUniqueId}`;
  return one instanceof TerraformLocal ? `local.${one.friendlyUniqueId}` : undefined;
}
