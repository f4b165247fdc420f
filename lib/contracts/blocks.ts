/** A block of a configuration in Terraform's JSON syntax, or the values of a resource in a plan. */
export type Block = Readonly<Record<string, unknown>>;

/** Nested blocks as a list. In the configuration there may be one, several or none. */
export function blocksOf(value: unknown): Block[] {
  return [value ?? []].flat() as Block[];
}

/** Blocks with their labels, such as the resources of one type. An override may also write lists, comments and `null` there. */
export function labelledBlocks(value: unknown): [label: string, block: Block][] {
  return blocksOf(value)
    .flatMap((labels) => Object.entries(labels))
    .filter(([label]) => label !== "//")
    .flatMap(([label, blocks]) => blocksOf(blocks).map((block): [string, Block] => [label, block]));
}
