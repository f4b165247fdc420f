import { printable } from "../../client/terminal/text";
import { type ApplyLine, applyLine } from "../../client/terraform/apply-line";

/** A line about a resource, which is named by the path of its construct, or else by its address; or the end of an apply. */
export type CdktfLine = (ApplyLine & { readonly resource: string }) | { readonly kind: "applied" };

/** cdktf puts the stack's name before a line of Terraform, and the construct's path between an address and its key. */
const [STACK, PATH] = [/^\S* {2,}/, /(?<=^[\w.-]+) \((?!(?:local|remote)-exec\))([^()]+)\)/];

/** Parses a line of `cdktf deploy`. */
export function cdktfLine(line: string): CdktfLine | undefined {
  const text = printable(line).replace(STACK, "");
  if (text.startsWith("Apply complete!")) return { kind: "applied" };
  const parsed = applyLine(text.replace(PATH, ""));
  return (
    parsed && {
      ...parsed,
      resource: parsed.address.replace(/^[^[]+/, (block) => PATH.exec(text)?.[1] ?? block),
    }
  );
}
