/** A block of a configuration in Terraform's JSON syntax, or the values of a resource in a plan. */
export type Block = Readonly<Record<string, unknown>>;

/** Nested blocks as a list. In the configuration there may be one, several or none. */
export function blocksOf(value: unknown): Block[] {
  return [value ?? []].flat() as Block[];
}
