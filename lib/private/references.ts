/** Finds out where a Terraform value comes from. It resolves no token, because that could create outputs for other stacks. */
import { TerraformDataSource, TerraformResource, type TerraformStack, Tokenization } from "cdktf";

/** A reference to a variable or an attribute, as cdktf stores it. */
export interface Reference {
  /** Its expression, like `aws_db_instance.main.address`. */
  readonly identifier: string;
  readonly originStack: TerraformStack;
}

/** The references in a Terraform value, also within functions. */
export function referencesIn(value: unknown): Reference[] {
  return Tokenization.reverse(value).flatMap((token) => {
    const { originStack, ...parts } = token as Partial<Reference>;
    const inner = Object.values(parts).flat().flatMap(referencesIn);
    return originStack === undefined
      ? inner
      : [{ identifier: parts.identifier ?? "", originStack }, ...inner];
  });
}

/** The reference that is all of a text, or of which it is a member; undefined if a function or other text changes it. */
export function soleReference(text: string): Reference | undefined {
  const { length, firstToken } = Tokenization.reverseString(text);
  return length === 1 ? targetOf(firstToken) : undefined;
}

function targetOf(token: unknown): Reference | undefined {
  if (typeof token === "string") return soleReference(token);
  const { originStack, target } = (token ?? {}) as Partial<Reference> & { readonly target?: unknown };
  if (originStack !== undefined) return token as Reference;
  return target === undefined ? undefined : targetOf(target);
}

/** The resource or data source to which a reference points. */
export function elementOf({
  identifier,
  originStack,
}: Reference): TerraformResource | TerraformDataSource | undefined {
  const [type, id] = identifier.replace(/^data\./, "").split(".");
  return originStack.node
    .findAll()
    .filter((one) => one instanceof TerraformResource || one instanceof TerraformDataSource)
    .find((one) => one.terraformResourceType === type && one.friendlyUniqueId === id);
}
