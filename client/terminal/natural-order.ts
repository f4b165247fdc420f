/** Created on first use, because that takes time which a deploy without changes can save. */
let collator: Intl.Collator | undefined;

/** Compares two names, so that `agent-2` comes before `agent-10`. */
export function naturalOrder(one: string, other: string): number {
  return (collator ??= new Intl.Collator("en", { numeric: true })).compare(one, other);
}
